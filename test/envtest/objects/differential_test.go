// Package objects_test compares the object checks with a real API server.
package objects_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/openapi"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

var (
	chartFolder = flag.String("charts", "", "folder of charts to use instead of ours; NAME.yaml has values for NAME")
	mutations   = flag.Int("mutations", 40, "mutations per chart that change an object; a large chart gets a tenth")
	seed        = flag.Uint64("seed", 1, "seed of the mutations")
)

const (
	// decoys is how many other values are written beside the mutated one, so that the search has a choice.
	decoys = 20
	// largeChart is the number of objects above which a chart gets fewer mutations.
	largeChart = 60
)

// Each chart is rendered with one random value changed at a time, and its objects go to a server-side dry run.
// The checks must never refuse what the server accepts, and must find and locate nearly all that it refuses.
func TestAgreementWithDryRun(t *testing.T) {
	log.SetOutput(io.Discard) // Helm logs each value of an unexpected type.
	server, version := startPlain(t)
	crds := &openapi.CRDs{Client: discovery.NewDiscoveryClientForConfigOrDie(server.Config).RESTClient()}
	tools := chartcheck.Tools{Schemas: schema.NewChecker(), Renderer: render.NewInProcess(), CRDs: crds.Current}

	var total tally
	for _, c := range chartsToTry() {
		t.Run(c.Ref.Name, func(t *testing.T) {
			trial{
				T:       t,
				server:  server.Connect(t, server.Config),
				tools:   tools,
				answers: map[string]error{},
				total:   &total,
				base:    values.Tree(values.FreeForm, "values", must(values.Decode(requiredValues(c)))),
				release: chartcheck.Release{
					Key:          object.ReleaseKey{Name: "shop", Namespace: "default"},
					Chart:        c,
					Applier:      chartcheck.Flux,
					Capabilities: render.BuiltIn(version),
					Fields:       chartcheck.Fields{Spec: "spec"},
				},
			}.run()
		})
	}

	t.Logf("%+v", total)
	found := total.errors + total.warnings
	if found == 0 || found*100 < total.refused*98 {
		t.Errorf("found %d of the server's %d refusals, want at least one and 98%%", found, total.refused)
	}
	if total.located*100 < found*90 {
		t.Errorf("%d of %d findings name the mutated value, want 90%%", total.located, found)
	}
}

// tally counts mutations.
type tally struct {
	mutated  int // They changed an object.
	refused  int // The server refused them.
	errors   int // The server refused them, and the checks gave an error.
	warnings int // The server refused them, and the checks gave only a warning.
	located  int // That error or warning named the mutated value.
}

// trial compares the verdicts on one chart.
type trial struct {
	*testing.T
	server  client.Client
	tools   chartcheck.Tools
	release chartcheck.Release
	base    values.Layer
	// answers caches the server's answers by the digest of the object, so that only changed objects are sent.
	answers map[string]error
	total   *tally
}

// requiredValues returns the YAML that a chart needs to render.
func requiredValues(c *chart.Chart) []byte {
	text, err := os.ReadFile(filepath.Join(cmp.Or(*chartFolder, "testdata"), c.Ref.Name+".yaml"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return must(text, err)
}

// chartsToTry returns the charts in the folder of -charts, or else the GitLab stand-in and the operator's chart.
func chartsToTry() []*chart.Chart {
	limits := chart.DefaultLimits()
	if *chartFolder == "" {
		return []*chart.Chart{
			must(chart.FromArchive(must(charts.Archive("10.4.1")), limits)),
			must(chart.Open(os.DirFS("../../.."), "charts/portcullis", limits)),
		}
	}

	var out []*chart.Chart
	for _, entry := range must(os.ReadDir(*chartFolder)) {
		if filepath.Ext(entry.Name()) != ".yaml" {
			out = append(out, must(chart.Open(os.DirFS(*chartFolder), entry.Name(), limits)))
		}
	}
	return out
}

// run mutates random defaults of the chart until enough mutations have changed an object.
func (t trial) run() {
	baseline, baselineFaults := t.renderBaseline()
	baselineDigest := stableDigest(baseline)
	leaves := values.Merge(values.Tree(values.FreeForm, "values", t.tools.Schemas.Known(t.release.Chart))).Leaves()
	candidates := likelyRendered(leaves, baseline)
	wanted := *mutations
	if len(baseline.Objects) > largeChart {
		wanted /= 10
	}

	random := rand.New(rand.NewPCG(*seed, 0))
	tried := map[string]bool{}
	compared := 0
	for range 20 * wanted {
		if compared == wanted || len(candidates) == 0 {
			break
		}

		i := random.IntN(len(candidates))
		path, value := candidates[i].Path, mutate(random, candidates[i])
		name := fmt.Sprintf("%s=%#v", path, value)
		if tried[name] || reflect.DeepEqual(value, candidates[i].Value) {
			continue
		}
		tried[name] = true

		layers := append(decoyLayers(random, leaves, path), t.base, layerOf(path, value))
		t.release.Effective = values.Merge(layers...)
		rendered, faults, err := t.release.Render(t.Context(), t.tools)
		if err != nil {
			continue // The templates refuse the value, so no server sees it.
		}

		refusal := t.dryRun(rendered)
		hasNoEffect := refusal == nil && len(faults) == len(baselineFaults) && stableDigest(rendered) == baselineDigest
		if hasNoEffect {
			candidates = slices.Delete(candidates, i, i+1)
			continue
		}

		t.compare(name, path, refusal, slices.DeleteFunc(faults, notForTheServer))
		compared++
	}
	t.Logf("%s: %d mutations", t.release.Chart.Ref, compared)
}

// renderBaseline renders the chart without a mutation, which both the server and the checks must accept.
func (t trial) renderBaseline() (*render.Result, []finding.Fault) {
	t.release.Effective = values.Merge(t.base)
	baseline, faults, err := t.release.Render(t.Context(), t.tools)
	if err != nil {
		t.Fatal(err)
	}

	if refusal := t.dryRun(baseline); refusal != nil {
		t.Fatalf("the server refuses the chart without a mutation: %v", refusal)
	}
	if (finding.Verdict{Faults: faults}).Refused() {
		t.Fatalf("the checks refuse the chart without a mutation: %v", faults)
	}
	return baseline, faults
}

// decoyLayers returns written values that repeat random defaults, other than the one at path.
func decoyLayers(random *rand.Rand, leaves []values.Leaf, path values.Path) []values.Layer {
	var layers []values.Layer
	for range decoys {
		if decoy := pick(random, leaves...); decoy.Value != nil && !slices.Equal(decoy.Path, path) {
			layers = append(layers, layerOf(decoy.Path, decoy.Value))
		}
	}
	return layers
}

// notForTheServer reports whether a dry run cannot confirm a fault, such as an image that only the kubelet fails on.
func notForTheServer(f finding.Fault) bool {
	ofKubelet := strings.Contains(f.Message, "so the container never starts") ||
		strings.Contains(f.Message, "names no port of its container")
	return f.Code != finding.ObjectInvalid || ofKubelet
}

// likelyRendered saves a large chart the renders for values that no object holds under the same key.
func likelyRendered(leaves []values.Leaf, baseline *render.Result) []values.Leaf {
	if len(baseline.Objects) <= largeChart {
		return slices.Clone(leaves)
	}

	text := string(must(json.Marshal(baseline.Objects)))
	return slices.DeleteFunc(slices.Clone(leaves), func(leaf values.Leaf) bool {
		value := must(json.Marshal(leaf.Value))
		trivial := slices.Contains([]string{"{}", "[]", `""`, "true", "false"}, string(value))
		key := leaf.Path[len(leaf.Path)-1]
		return trivial || !strings.Contains(text, fmt.Sprintf("%q:%s", key, value))
	})
}

// stableDigest returns a digest of a render without the kinds that always differ: random Secrets and hashed Jobs.
func stableDigest(rendered *render.Result) string {
	var content []any
	for _, u := range rendered.WithHooks() {
		if u.GetKind() != "Secret" && u.GetKind() != "Job" {
			content = append(content, u.Object)
		}
	}
	return values.Digest(map[string]any{"": content})
}

// compare counts one mutation, and fails if the checks refuse what the server accepts.
func (t trial) compare(name string, path values.Path, refusal error, faults []finding.Fault) {
	t.total.mutated++
	refused := finding.Verdict{Faults: faults}.Refused()
	if refusal == nil {
		if refused {
			t.Errorf("false refusal of %s: %s", name, faults[0].Line())
		}
		return
	}

	t.total.refused++
	switch {
	case refused:
		t.total.errors++
	case len(faults) > 0:
		t.total.warnings++
		t.Logf("only a warning for %s: %s", name, faults[0].Line())
	default:
		t.Logf("missed %s: %v", name, refusal)
		return
	}

	namesMutatedValue := func(f finding.Fault) bool {
		rest, below := strings.CutPrefix(f.Field, path.Under("values"))
		return below && (rest == "" || rest[0] == '.' || rest[0] == '[')
	}
	if slices.ContainsFunc(faults, namesMutatedValue) {
		t.total.located++
	} else {
		t.Logf("misplaced %s: %s", name, faults[0].Line())
	}
}

// dryRun returns the first refusal of a server-side apply. Kinds that the server does not have are left out.
func (t trial) dryRun(rendered *render.Result) error {
	for _, u := range rendered.WithHooks() {
		digest := values.Digest(u.Object)
		if _, asked := t.answers[digest]; !asked {
			t.answers[digest] = t.apply(u.DeepCopy())
		}
		if err := t.answers[digest]; err != nil {
			return err
		}
	}
	return nil
}

// apply returns the server's answer to a dry run of one object.
func (t trial) apply(u *unstructured.Unstructured) error {
	namespace := values.At(u.Object, "metadata", "namespace")
	if namespace == nil || namespace == "" {
		u.SetNamespace("default")
	}

	err := serverSideApply(t.Context(), t.server, u, client.DryRunAll, client.ForceOwnership)
	if meta.IsNoMatchError(err) {
		return nil
	}
	return err
}

// serverSideApply applies a copy of an object.
func serverSideApply(
	ctx context.Context,
	c client.Client,
	u *unstructured.Unstructured,
	options ...client.ApplyOption,
) error {
	options = append(options, client.FieldOwner("test"))
	return c.Apply(ctx, client.ApplyConfigurationFromUnstructured(u.DeepCopy()), options...)
}

// must returns the value of a set-up call, and panics at its error.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
