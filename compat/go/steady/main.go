// Steady sends the traffic of a Kubernetes control plane at a fixed rate, and prints one line for
// each window: latency from the planned start of a call, CPU and memory of the given processes,
// what the machine wrote to its disks, and what the members sent to each other.
// It overwrites keys under /registry and compacts, so compat/steady gives it a cluster of its own.
//
//	steady -endpoints a,b,c -pids 1,2,3 [-writes 300] [-objects 10000] [-for 3m] [-window 30s] [-compressible]
//
// Three clients stand for API servers. Each watches 20 prefixes with prev_kv. Objects have 1 to
// 16 KB and are updated by compare-and-set; a fifth of the writes are events with a lease. There is
// one linearizable get for each write, a paged list every 7 s, and a compaction every 30 s.
package main

import (
	"context"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"math/rand"
	"net/http"
	"os"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const kinds = 20

var (
	endpoints = flag.String("endpoints", "", "client URLs, separated by commas")
	ca        = flag.String("cacert", "", "the CA's certificate, for TLS")
	cert      = flag.String("cert", "", "the client's certificate")
	certKey   = flag.String("key", "", "the client's key")
	pids      = flag.String("pids", "", "the members' processes, separated by commas")
	writes    = flag.Int("writes", 300, "writes per second")
	objects   = flag.Int("objects", 10000, "number of objects")
	duration  = flag.Duration("for", 3*time.Minute, "length of the run")
	window    = flag.Duration("window", 30*time.Second, "time between two lines")
	isText    = flag.Bool("compressible", false, "write values that compress like pods, instead of random bytes")

	put, get, lag      samples
	failures, revision atomic.Int64
	noise              = make([]byte, 16<<20)
	metrics            = http.Client{Timeout: 10 * time.Second}
)

type samples struct {
	sync.Mutex
	all []time.Duration
}

func (s *samples) add(since time.Time) {
	s.Lock()
	defer s.Unlock()
	s.all = append(s.all, time.Since(since))
}

// drain gives p50, p99 and the maximum in ms, and starts a new window.
func (s *samples) drain() string {
	s.Lock()
	all := s.all
	s.all = nil
	s.Unlock()
	if len(all) == 0 {
		return "none"
	}
	sort.Slice(all, func(i, j int) bool { return all[i] < all[j] })
	at := func(q float64) float64 { return all[int(q*float64(len(all)-1))].Seconds() * 1000 }
	return fmt.Sprintf("%.1f/%.1f/%.0f", at(.5), at(.99), at(1))
}

func key(n int) string { return fmt.Sprintf("/registry/kind%d/space%d/object%d", n%kinds, n%37, n) }

// value begins with the time of the call, from which watchers take their lag.
func value(n int, planned time.Time) string {
	size := [...]int{1, 1, 2, 2, 3, 4, 6, 16}[n/kinds%8] << 10
	from := rand.Intn(len(noise) - size)
	return string(append(binary.BigEndian.AppendUint64(nil, uint64(planned.UnixNano())), noise[from+8:from+size]...))
}

func call(name string, record *samples, planned time.Time, do func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if err := do(ctx); err != nil {
		if failures.Add(1) <= 5 {
			fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		}
	} else if record != nil {
		record.add(planned)
	}
}

func every(period time.Duration, do func(turn int, planned time.Time)) {
	begin := time.Now()
	for turn := 1; ; turn++ {
		planned := begin.Add(time.Duration(turn) * period)
		time.Sleep(time.Until(planned))
		go do(turn, planned)
	}
}

func number(text string) float64 {
	n, _ := strconv.ParseFloat(text, 64)
	return n
}

// usage gives the CPU seconds and the MiB of anonymous memory of the members.
func usage() (cpu, memory float64) {
	for _, pid := range strings.FieldsFunc(*pids, func(r rune) bool { return r == ',' }) {
		stat, _ := os.ReadFile("/proc/" + pid + "/stat")
		status, _ := os.ReadFile("/proc/" + pid + "/status")
		_, rest, _ := strings.Cut(string(stat), ") ")
		_, anonymous, found := strings.Cut(string(status), "RssAnon:")
		if !found {
			fmt.Println("a member has ended")
			os.Exit(1)
		}
		fields := strings.Fields(rest)
		cpu += (number(fields[11]) + number(fields[12])) / 100
		memory += number(strings.Fields(anonymous)[0]) / 1024
	}
	return
}

// written gives the MiB that the machine has written to its disks.
func written() float64 {
	counters := must(os.ReadFile("/proc/vmstat"))
	_, rest, _ := strings.Cut(string(counters), "pgpgout ")
	return number(strings.Fields(rest)[0]) / 1024
}

// sent gives the MiB that the members have sent to each other.
func sent() (total float64) {
	for endpoint := range strings.SplitSeq(*endpoints, ",") {
		response := must(metrics.Get(endpoint + "/metrics"))
		page := must(io.ReadAll(response.Body))
		response.Body.Close()
		for line := range strings.Lines(string(page)) {
			if strings.HasPrefix(line, "etcd_network_peer_sent_bytes_total{") {
				total += number(strings.Fields(line)[1]) / (1 << 20)
			}
		}
	}
	return
}

func must[T any](result T, err error) T {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return result
}

func main() {
	flag.Parse()
	if *endpoints == "" || *writes < 1 || *objects < 1 || *window <= 0 {
		flag.Usage()
		os.Exit(2)
	}
	rand.New(rand.NewSource(1)).Read(noise)
	if *isText {
		// Three random bits in each byte shrink about 2.5 times, as pods in production do.
		for i := range noise {
			noise[i] = '0' + noise[i]&7
		}
	}
	config := etcd.Config{Endpoints: strings.Split(*endpoints, ","), Logger: zap.NewNop()}
	if *ca != "" {
		config.TLS = must(transport.TLSInfo{TrustedCAFile: *ca, CertFile: *cert, KeyFile: *certKey}.ClientConfig())
		metrics.Transport = &http.Transport{TLSClientConfig: config.TLS}
	}
	var clients [3]*etcd.Client
	for i := range clients {
		clients[i] = must(etcd.New(config))
	}
	known := make([]atomic.Int64, *objects)
	update := func(ctx context.Context, n int, planned time.Time) error {
		done, err := clients[n%3].Txn(ctx).If(etcd.Compare(etcd.ModRevision(key(n)), "=", known[n].Load())).
			Then(etcd.OpPut(key(n), value(n, planned))).Else(etcd.OpGet(key(n))).Commit()
		if err != nil {
			return err
		}
		revision.Store(done.Header.Revision)
		if done.Succeeded {
			known[n].Store(done.Header.Revision)
		} else if found := done.Responses[0].GetResponseRange().Kvs; len(found) > 0 {
			known[n].Store(found[0].ModRevision)
		}
		return nil
	}
	var filling sync.WaitGroup
	for first := range 20 {
		filling.Go(func() {
			for n := first; n < *objects && failures.Load() == 0; n += 20 {
				call("create", nil, time.Now(), func(ctx context.Context) error { return update(ctx, n, time.Now()) })
			}
		})
	}
	filling.Wait()
	if failures.Load() > 0 {
		os.Exit(1)
	}

	for i := range kinds * len(clients) {
		go func() {
			prefix := fmt.Sprintf("/registry/kind%d/", i%kinds)
			for got := range clients[i/kinds].Watch(context.Background(), prefix, etcd.WithPrefix(), etcd.WithPrevKV(), etcd.WithProgressNotify()) {
				for _, event := range got.Events {
					if len(event.Kv.Value) >= 8 {
						lag.add(time.Unix(0, int64(binary.BigEndian.Uint64(event.Kv.Value))))
					}
				}
			}
			failures.Add(1)
		}()
	}
	var lease, compactAt atomic.Int64
	grant := func(int, time.Time) {
		call("grant", nil, time.Now(), func(ctx context.Context) error {
			granted, err := clients[0].Grant(ctx, 60)
			if err == nil {
				lease.Store(int64(granted.ID))
			}
			return err
		})
	}
	grant(0, time.Now())
	go every(10*time.Second, grant)
	period := time.Second / time.Duration(*writes)
	go every(period, func(turn int, planned time.Time) {
		call("write", &put, planned, func(ctx context.Context) error {
			if turn%5 != 0 {
				return update(ctx, rand.Intn(*objects), planned)
			}
			_, err := clients[turn%3].Put(ctx, fmt.Sprintf("/registry/kind0/events/%d", turn), value(0, planned), etcd.WithLease(etcd.LeaseID(lease.Load())))
			return err
		})
	})
	go every(period+period/100, func(turn int, planned time.Time) {
		call("get", &get, planned, func(ctx context.Context) error {
			_, err := clients[turn%3].Get(ctx, key(rand.Intn(*objects)))
			return err
		})
	})
	go every(7*time.Second, func(turn int, planned time.Time) {
		call("list", nil, planned, func(ctx context.Context) error {
			from := fmt.Sprintf("/registry/kind%d/", turn%kinds)
			for end, at := etcd.GetPrefixRangeEnd(from), int64(0); ; {
				page, err := clients[turn%3].Get(ctx, from, etcd.WithRange(end), etcd.WithLimit(500), etcd.WithRev(at))
				if err != nil || !page.More {
					return err
				}
				if at == 0 {
					at = page.Header.Revision
				}
				from = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
			}
		})
	})
	go every(30*time.Second, func(_ int, planned time.Time) {
		if at := compactAt.Swap(revision.Load()); at > 0 {
			call("compact", nil, planned, func(ctx context.Context) error { _, err := clients[0].Compact(ctx, at); return err })
		}
	})

	cpuBefore, _ := usage()
	diskBefore, peersBefore := written(), sent()
	for passed := *window; passed <= *duration; passed += *window {
		time.Sleep(*window)
		cpu, memory := usage()
		disk, peers, seconds := written(), sent(), window.Seconds()
		fmt.Printf("%6s  p50/p99/max ms: write %s  get %s  watch %s   CPU %.0f %%  memory %.0f MiB  disk %.2f MiB/s  peers %.2f MiB/s  failures %d\n",
			passed, put.drain(), get.drain(), lag.drain(), 100*(cpu-cpuBefore)/seconds, memory,
			(disk-diskBefore)/seconds, (peers-peersBefore)/seconds, failures.Load())
		cpuBefore, diskBefore, peersBefore = cpu, disk, peers
	}
	if failures.Load() > 0 {
		os.Exit(1)
	}
}
