// Accepts each order after its payment. The client sends the acknowledgements in the background.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	brokers := kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...)
	client, err := kgo.NewClient(brokers, kgo.ShareGroup("billing"), kgo.ConsumeTopics("orders"))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for running.Err() == nil {
		for _, order := range client.PollFetches(running).Records() {
			payment := &kgo.Record{Topic: "payments", Value: order.Value}
			if err := client.ProduceSync(context.Background(), payment).FirstErr(); err != nil {
				log.Fatalf("the payment failed: %v", err)
			}
			order.Ack(kgo.AckAccept)
		}
	}
}
