package main

import (
	"context"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl/scram"
)

type kafkaGo struct{}

func (kafkaGo) producer(c client) (producer, error) {
	writer := &kafka.Writer{
		Addr:         kafka.TCP(c.bootstrap...),
		Topic:        topic,
		RequiredAcks: kafka.RequireAll,
		BatchSize:    1,
		Balancer:     kafka.BalancerFunc(func(message kafka.Message, _ ...int) int { return message.WriterData.(int) }),
		Transport:    &kafka.Transport{ClientID: c.id, TLS: tlsConfig, SASL: must(scram.Mechanism(scram.SHA512, "admin", password))},
	}
	send := func(key []byte, partition int) error {
		return writer.WriteMessages(context.Background(), kafka.Message{Key: key, Value: value, WriterData: partition})
	}
	return producer{send, writer.Close}, nil
}

func (kafkaGo) consume(c client, group string, minBytes int, consumed func([]byte)) error {
	dialer := *kafka.DefaultDialer
	dialer.ClientID, dialer.TLS, dialer.SASLMechanism = c.id, tlsConfig, must(scram.Mechanism(scram.SHA512, "admin", password))
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: c.bootstrap, GroupID: group, Topic: topic, MinBytes: minBytes, MaxBytes: 1e6, Dialer: &dialer})
	// ReadMessage would drop a message whose commit fails.
	for {
		message, err := reader.FetchMessage(context.Background())
		if err == nil {
			consumed(message.Key)
			err = reader.CommitMessages(context.Background(), message)
		}
		report(err)
	}
}
