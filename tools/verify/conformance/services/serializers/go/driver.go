// Confluent's Go serializers. ../job.ts describes input and output.
package main

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avrov2"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

type order struct {
	ID       int64    `avro:"id" json:"id"`
	Price    float64  `avro:"price" json:"price"`
	Items    []string `avro:"items" json:"items"`
	Customer struct {
		Name string `avro:"name" json:"name"`
	} `avro:"customer" json:"customer"`
}

type task struct {
	Topic         string
	Schema        schemaregistry.SchemaInfo
	InHeader      bool
	Value         json.RawMessage
	Bytes, Header []byte
}

type outcome map[string]any

var (
	registry     schemaregistry.Client
	orderMessage protoreflect.MessageDescriptor
)

func main() {
	var job struct {
		URL         string
		Descriptors []byte
		Tasks       []task
	}
	check(json.NewDecoder(os.Stdin).Decode(&job))
	registry = must(schemaregistry.NewClient(schemaregistry.NewConfig(job.URL)))
	var files descriptorpb.FileDescriptorSet
	check(proto.Unmarshal(job.Descriptors, &files))
	orderMessage = must(must(protodesc.NewFiles(&files)).FindDescriptorByName("shop.Order")).(protoreflect.MessageDescriptor)
	for _, each := range job.Tasks {
		check(json.NewEncoder(os.Stdout).Encode(run(each)))
	}
}

func run(t task) (result outcome) {
	defer func() {
		if failure := recover(); failure != nil {
			result = outcome{"error": fmt.Sprint(failure)}
		}
	}()
	if t.Bytes != nil {
		return read(t)
	}
	return write(t)
}

func write(t task) outcome {
	var value any = &order{}
	var serializer serde.Serializer
	var base *serde.BaseSerializer
	if t.Schema.SchemaType == "PROTOBUF" {
		message := dynamicpb.NewMessage(orderMessage)
		check(protojson.Unmarshal(t.Value, message))
		made := must(protobuf.NewSerializer(registry, serde.ValueSerde, protobuf.NewSerializerConfig()))
		value, serializer, base = message, made, &made.BaseSerializer
	} else {
		check(json.Unmarshal(t.Value, value))
		must(registry.Register(t.Topic+"-value", t.Schema, false))
		if t.Schema.SchemaType == "AVRO" {
			made := must(avrov2.NewSerializer(registry, serde.ValueSerde, avrov2.NewSerializerConfig()))
			serializer, base = made, &made.BaseSerializer
		} else {
			made := must(jsonschema.NewSerializer(registry, serde.ValueSerde, jsonschema.NewSerializerConfig()))
			serializer, base = made, &made.BaseSerializer
		}
		base.Conf.AutoRegisterSchemas, base.Conf.UseLatestVersion = false, true
	}
	if !t.InHeader {
		return outcome{"bytes": must(serializer.Serialize(t.Topic, value))}
	}
	base.SchemaIDSerializer = serde.HeaderSchemaIDSerializer
	headers, bytes, err := serializer.SerializeWithHeaders(t.Topic, value)
	check(err)
	return outcome{"bytes": bytes, "header": headers[0].Value}
}

func read(t task) outcome {
	var headers []kafka.Header
	if t.InHeader {
		headers = []kafka.Header{{Key: "__value_schema_id", Value: t.Header}}
	}
	var value any = &order{}
	var deserializer serde.Deserializer
	switch t.Schema.SchemaType {
	case "AVRO":
		deserializer = must(avrov2.NewDeserializer(registry, serde.ValueSerde, avrov2.NewDeserializerConfig()))
	case "JSON":
		config := jsonschema.NewDeserializerConfig()
		config.EnableValidation = true
		deserializer = must(jsonschema.NewDeserializer(registry, serde.ValueSerde, config))
	default:
		made := must(protobuf.NewDeserializer(registry, serde.ValueSerde, protobuf.NewDeserializerConfig()))
		check(made.ProtoRegistry.RegisterMessage(dynamicpb.NewMessageType(orderMessage)))
		message := must(made.DeserializeWithHeaders(t.Topic, headers, t.Bytes)).(proto.Message)
		return outcome{"value": json.RawMessage(must(protojson.Marshal(message)))}
	}
	check(deserializer.DeserializeWithHeadersInto(t.Topic, headers, t.Bytes, value))
	return outcome{"value": value}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
