package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

type franzGo struct{}

func (franzGo) connect(c client, options ...kgo.Opt) (*kgo.Client, error) {
	sasl := kgo.SASL(scram.Auth{User: "admin", Pass: password}.AsSha512Mechanism())
	return kgo.NewClient(append(options, kgo.SeedBrokers(c.bootstrap...), kgo.ClientID(c.id), kgo.DialTLSConfig(tlsConfig), sasl)...)
}

func (l franzGo) producer(c client) (producer, error) {
	k, err := l.connect(c, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	send := func(key []byte, partition int) error {
		return k.ProduceSync(context.Background(), &kgo.Record{Topic: topic, Key: key, Value: value, Partition: int32(partition)}).FirstErr()
	}
	return producer{send, func() error { k.Close(); return nil }}, err
}

func (l franzGo) consume(c client, group string, minBytes int, consumed func([]byte)) error {
	k, err := l.connect(c, kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.FetchMinBytes(int32(minBytes)))
	if err != nil {
		return err
	}
	for {
		fetches := k.PollFetches(context.Background())
		report(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { consumed(record.Key) })
	}
}
