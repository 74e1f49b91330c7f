package judge

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strings"
	"sync"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// Controller is Flux or Argo CD.
type Controller interface {
	// prepare sets up what all scenarios share.
	prepare(ctx context.Context, cluster client.Client) error
	// install pushes the old revision, and change the new one. Both return when the controller has settled.
	install(ctx context.Context, t *trial) error
	change(ctx context.Context, t *trial) error
	// interval reconciles everything once, as the passing of time does.
	interval(ctx context.Context, t *trial) error
	inspect(ctx context.Context, t *trial) (State, error)
	// retire makes the controller spend no more time on a scenario.
	retire(ctx context.Context, t *trial) error
}

// Bench runs scenarios side by side in one cluster. It leaves their objects behind, so the cluster is one to throw
// away.
type Bench struct {
	controller Controller
	cluster    client.Client
	cache      client.Reader
	server     *flux.Server
	folder     string
	kubeconfig string
	config     *rest.Config
	// remotes is held by a scenario that registers clusters, which the generators of all scenarios see.
	remotes sync.Mutex
}

// surroundings make the cluster an ordinary one: its default class can expand volumes, and it has an operator's kind.
const surroundings = `
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: simulated}, allowVolumeExpansion: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: kafkas.kafka.strimzi.io}
spec:
  group: kafka.strimzi.io
  scope: Namespaced
  names: {kind: Kafka, plural: kafkas}
  versions:
    - name: v1beta2
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`

// NewBench starts the Git server in a folder, and watches the cluster until the context ends.
func NewBench(ctx context.Context, controller Controller, kubeconfig, folder string) (*Bench, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", kubeconfig, err)
	}

	config.QPS = -1
	config.WarningHandler = rest.NoWarnings{}
	cluster, err := client.New(config, client.Options{})
	if err != nil {
		return nil, fmt.Errorf("connect to the cluster: %w", err)
	}
	if err := applyText(ctx, cluster, surroundings); err != nil {
		return nil, err
	}
	if err := controller.prepare(ctx, cluster); err != nil {
		return nil, err
	}

	watched, err := cache.New(config, cache.Options{
		DefaultTransform:             cache.TransformStripManagedFields(),
		DefaultUnsafeDisableDeepCopy: new(true),
	})
	if err != nil {
		return nil, fmt.Errorf("watch the cluster: %w", err)
	}

	go func() { _ = watched.Start(ctx) }()
	watched.WaitForCacheSync(ctx)
	server, err := flux.NewServer(cluster, folder)
	if err != nil {
		return nil, err
	}
	return &Bench{
		controller: controller,
		cluster:    cluster,
		cache:      watched,
		server:     server,
		folder:     folder,
		kubeconfig: kubeconfig,
		config:     config,
	}, nil
}

// Close stops the Git server.
func (b *Bench) Close() { b.server.Close() }

// Observe pushes the old revision and then the new one.
func (b *Bench) Observe(ctx context.Context, s Scenario, order Order) (*Outcome, error) {
	return b.try(ctx, s, Plan{Final: s.New}, order)
}

// Follow pushes the old revision and then does what a plan says.
func (b *Bench) Follow(ctx context.Context, s Scenario, p Plan) (*Outcome, error) {
	return b.try(ctx, s, p, ChildrenFirst)
}

// try runs a scenario under names of its own, and returns the outcome with the names as they were written.
func (b *Bench) try(ctx context.Context, s Scenario, p Plan, order Order) (*Outcome, error) {
	if len(s.remoteClusters()) > 0 {
		b.remotes.Lock()
		defer b.remotes.Unlock()
	}

	tag := "q" + strings.ToLower(rand.Text()[:6])
	t := &trial{Bench: b, order: order, isolation: isolate(s, tag)}
	defer t.close()
	if err := t.serve(ctx, s); err != nil {
		return nil, err
	}

	outcome, err := t.run(ctx, p)
	if ctx.Err() != nil {
		outcome = &Outcome{Old: State{Failures: []string{fmt.Sprint(stuck, err)}}}
		err = nil
	}

	ctx = context.WithoutCancel(ctx)
	err = cmp.Or(err, b.controller.retire(ctx, t), t.cleanUp(ctx))
	if err != nil {
		return nil, fmt.Errorf("in the namespaces %v: %w", t.namespaces, err)
	}

	outcome.Digest = s.digest()
	text, err := json.Marshal(outcome)
	if err != nil {
		return nil, err
	}

	var restored Outcome
	return &restored, json.Unmarshal([]byte(t.restore.Replace(string(text))), &restored)
}
