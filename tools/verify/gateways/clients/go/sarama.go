package main

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
)

type saramaLibrary struct{}

func (saramaLibrary) config(c client) *sarama.Config {
	config := sarama.NewConfig()
	config.ClientID = c.id
	config.Net.TLS.Enable, config.Net.TLS.Config = true, tlsConfig
	sasl := &config.Net.SASL
	sasl.Enable, sasl.Mechanism, sasl.User, sasl.Password = true, sarama.SASLTypeSCRAMSHA512, "admin", password
	sasl.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &scramClient{} }
	return config
}

func (l saramaLibrary) producer(c client) (producer, error) {
	config := l.config(c)
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	p, err := sarama.NewSyncProducer(c.bootstrap, config)
	if err != nil {
		return producer{}, err
	}
	send := func(key []byte, partition int) error {
		message := sarama.ProducerMessage{Topic: topic, Key: sarama.ByteEncoder(key), Value: sarama.ByteEncoder(value), Partition: int32(partition)}
		_, _, err := p.SendMessage(&message)
		return err
	}
	return producer{send, p.Close}, nil
}

func (l saramaLibrary) consume(c client, group string, minBytes int, consumed func([]byte)) error {
	config := l.config(c)
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Fetch.Min = int32(minBytes)
	member, err := sarama.NewConsumerGroup(c.bootstrap, group, config)
	if err != nil {
		return err
	}
	// Each call is one session of the group.
	for {
		report(member.Consume(context.Background(), []string{topic}, claimHandler(consumed)))
	}
}

type claimHandler func(key []byte)

func (claimHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claimHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (consumed claimHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		consumed(message.Key)
		session.MarkMessage(message, "")
	}
	return nil
}

type scramClient struct{ *scram.ClientConversation }

func (s *scramClient) Begin(user, password, authorizationID string) error {
	c, err := scram.SHA512.NewClient(user, password, authorizationID)
	if err == nil {
		s.ClientConversation = c.NewConversation()
	}
	return err
}
