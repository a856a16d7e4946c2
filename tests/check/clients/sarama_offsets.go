package main

import "github.com/IBM/sarama"

func addOffset(producer sarama.SyncProducer, session sarama.ConsumerGroupSession, last *sarama.ConsumerMessage) error {
	return producer.AddMessageToTxnWithGroupMetadata(last, sarama.NewConsumerGroupMetadataFromSession(session, "relay", nil), nil)
}
