// Command failover runs several kinds of clients until its input ends. See ClientFailoverIT.
//
//	failover ENDPOINT,ENDPOINT,... BALANCER BALANCER
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
)

const (
	callTimeout  = 3 * time.Second
	callPause    = 100 * time.Millisecond
	eventTimeout = 30 * time.Second
	leaseSeconds = 10
)

// A call gets a key that no other call gets.
type call func(ctx context.Context, key string) error

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func errorOf[T any](_ T, err error) error { return err }

func report(name string, begin time.Time, err error) {
	outcome := "ok"
	if err != nil {
		outcome = fmt.Sprintf("%q", err)
	}
	fmt.Println("call", name, begin.UnixMilli(), time.Since(begin).Milliseconds(), outcome)
}

func repeat(running context.Context, name string, each call) {
	for i := 0; running.Err() == nil; i++ {
		begin := time.Now()
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		report(name, begin, each(ctx, fmt.Sprintf("once/%s/%d", name, i)))
		cancel()
		time.Sleep(callPause)
	}
}

func dial(endpoints ...string) *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()}))
}

func put(client *clientv3.Client) call {
	return func(ctx context.Context, key string) error { return errorOf(client.Put(ctx, key, "")) }
}

func rangeStream(client *clientv3.Client) call {
	return func(ctx context.Context, key string) error {
		stream, err := client.GetStream(ctx, key)
		if err != nil {
			return err
		}
		return errorOf(clientv3.GetStreamToGetResponse(stream))
	}
}

func memberList(client *clientv3.Client) call {
	return func(ctx context.Context, _ string) error { return errorOf(client.MemberList(ctx)) }
}

// Like etcdctl, it connects for each call.
func putOnNewConnection(endpoint string) call {
	return func(ctx context.Context, key string) error {
		client := dial(endpoint)
		defer client.Close()
		return put(client)(ctx, key)
	}
}

// Plain gRPC with its default policy stays with the first endpoint that it can connect to.
func pickFirst(endpoints []string) call {
	var state resolver.State
	for _, each := range endpoints {
		address := strings.TrimPrefix(each, "http://")
		state.Addresses = append(state.Addresses, resolver.Address{Addr: address})
	}
	members := manual.NewBuilderWithScheme("members")
	members.InitialState(resolver.State{Addresses: state.Addresses[:1]})
	kv := pb.NewKVClient(must(grpc.NewClient("members:///localhost", grpc.WithResolvers(members),
		grpc.WithNoProxy(), grpc.WithTransportCredentials(insecure.NewCredentials()))))
	// Another endpoint could otherwise win the race for the first connection.
	must(kv.Put(context.Background(), &pb.PutRequest{Key: []byte("other")}))
	members.UpdateState(state)
	return func(ctx context.Context, key string) error {
		return errorOf(kv.Put(ctx, &pb.PutRequest{Key: []byte(key)}))
	}
}

// A client of the JSON gateway that takes the next endpoint only after a connection has failed.
func jsonPut(endpoints []string) call {
	turn := 0
	return func(ctx context.Context, key string) error {
		url := endpoints[turn%len(endpoints)] + "/v3/kv/put"
		body := bytes.NewReader(must(json.Marshal(map[string][]byte{"key": []byte(key)})))
		response, err := http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, "POST", url, body)))
		if err != nil {
			if ctx.Err() == nil {
				turn++
			}
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		return errorOf(io.ReadAll(response.Body))
	}
}

// Opens a quiet watch and renews a lease at each member, and compacts the revision at which the
// watches began. The result reports whether they have survived.
func openStreams(endpoints []string) func() {
	ctx := context.Background()
	client := dial(endpoints...)
	// Once all members are connected, the client takes them in turn.
	for seen := map[uint64]bool{}; len(seen) < len(endpoints); {
		seen[must(client.Get(ctx, "quiet")).Header.MemberId] = true
	}
	var watches []clientv3.WatchChan
	for _, each := range endpoints {
		own := metadata.AppendToOutgoingContext(ctx, "stream", each)
		watches = append(watches, client.Watch(own, "quiet"))
	}
	var leases []clientv3.LeaseID
	for range endpoints {
		leases = append(leases, must(client.Grant(ctx, leaseSeconds)).ID)
	}
	for _, id := range leases {
		<-must(clientv3.NewLease(client).KeepAlive(ctx, id))
	}
	must(client.Put(ctx, "other", ""))
	must(client.Compact(ctx, must(client.Put(ctx, "other", "")).Header.Revision))
	return func() {
		must(client.Put(ctx, "quiet", ""))
		for _, watch := range watches {
			report("go-watches", time.Now(), awaitEvent(watch))
		}
		for _, id := range leases {
			report("go-leases", time.Now(), errorOf(client.KeepAliveOnce(ctx, id)))
		}
	}
}

func awaitEvent(watch clientv3.WatchChan) error {
	for timeout := time.After(eventTimeout); ; {
		select {
		case response, isOpen := <-watch:
			if !isOpen {
				return errors.New("the watch was closed")
			}
			if response.Err() != nil || len(response.Events) > 0 {
				return response.Err()
			}
		case <-timeout:
			return errors.New("no event")
		}
	}
}

func main() {
	endpoints := strings.Split(os.Args[1], ",")
	reportStreams := openStreams(endpoints)
	running, stop := context.WithCancel(context.Background())
	var loops sync.WaitGroup
	for name, each := range map[string]call{
		"go-put":           put(dial(endpoints...)),
		"go-range-stream":  rangeStream(dial(endpoints...)),
		"go-member-list":   memberList(dial(endpoints...)),
		"pick-first":       pickFirst(endpoints),
		"json":             jsonPut(endpoints),
		"balancer":         put(dial(os.Args[2])),
		"balancer-redials": putOnNewConnection(os.Args[3]),
	} {
		loops.Go(func() { repeat(running, name, each) })
	}
	must(io.ReadAll(os.Stdin))
	stop()
	loops.Wait()
	reportStreams()
}
