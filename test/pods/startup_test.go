package pods_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/pods/startup"
)

var (
	pairs = flag.Int("pairs", 8, "how many pairs of switches are flipped on each chart")
	seed  = flag.Uint64("seed", 1, "the seed that chooses the pairs")
	more  = flag.String("instances", "", "a pattern of further files with a GitLabCore that has to start")
)

const example = "../../examples/gitlab.yaml"

var startVersions = []string{"9.11.4", "10.3.0"}

// trial is a chart version with the gate and the judge.
type trial struct {
	version   string
	published bool
	gate      *admit.Reviewer
	judge     *startup.Judge
	// created are the objects that the user has put beside the release.
	created []*unstructured.Unstructured
	// buckets are those that the user has created, nil for any.
	buckets []string
}

// onEachChart runs a test on the stand-ins, and on the published charts where PUBLISHED_CHARTS has them.
func onEachChart(t *testing.T, test func(*testing.T, trial)) {
	t.Helper()
	if _, err := exec.LookPath("ruby"); err != nil {
		t.Skip("ruby is not on the PATH")
	}
	judge := &startup.Judge{Dir: t.TempDir()}
	standIns := build.Reviewer(t, build.Facts{Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "9.11.4", "10.0.2", "10.3.0"))}, render.NewInProcess().Render)
	for _, version := range startVersions {
		t.Run("stand-in/"+version, func(t *testing.T) { test(t, trial{version: version, gate: standIns, judge: judge}) })
		t.Run("published/"+version, func(t *testing.T) {
			test(t, trial{version: version, published: true, gate: published(t), judge: judge})
		})
	}
}

// verdicts is what the gate and the judge say about an instance.
type verdicts struct {
	// refusals are the errors of the gate, apart from those of findings. ByChart says that the chart does not render valid objects.
	refusals []string
	byChart  bool
	// findings say that something is missing.
	findings []string
	failures []startup.Failure
	// others are the other warnings, and objects what was rendered.
	others  []string
	objects []*unstructured.Unstructured
}

func (tr trial) start(t *testing.T, core *unstructured.Unstructured) verdicts {
	t.Helper()
	// To find the value behind a refusal takes many more renders, and no pod starts then.
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	gate := tr.reviewer()
	var renders atomic.Int32
	gate.Tools.Renderer = build.Renderer(func(ctx context.Context, req render.Request) (render.Result, error) {
		result, err := tr.gate.Tools.Renderer.Render(ctx, req)
		if renders.Add(1) == 1 && err != nil {
			cancel(err)
		}
		return result, err
	})
	review, err := gate.Review(ctx, admit.Request{New: core})
	if refusal := context.Cause(ctx); refusal != nil {
		return verdicts{refusals: []string{refusal.Error()}, byChart: true}
	} else if err != nil {
		t.Fatal(err)
	}
	var out verdicts
	for _, f := range review.Verdict.Faults {
		switch {
		case f.Code == finding.NotProvided || f.Code == finding.NoRoute || f.Code == finding.RouteNotAccepted || f.Code == finding.RouteTimeout:
			out.findings = append(out.findings, f.Field+": "+f.Text())
		case f.Severity == finding.Error || f.Code == finding.ObjectInvalid: // It is a warning where its value is not found.
			out.refusals, out.byChart = append(out.refusals, f.Field+": "+f.Text()), out.byChart || f.Code == finding.ObjectInvalid
		case tr.published || f.Code != finding.ObjectSkipped: // The stand-in always renders a Role.
			out.others = append(out.others, f.Field+": "+f.Text())
		}
	}
	if len(out.refusals) > 0 {
		return out
	}
	if review.Plan.Rendered == nil {
		t.Fatalf("no render: %v", review.Verdict.Faults)
	}
	release := startup.Release{
		Namespace: core.GetNamespace(), Objects: review.Plan.Rendered.WithHooks(), Named: []string{"gitlab-manager"}, Created: tr.created,
		OwnRoutes: strings.Split(core.GetAnnotations()["operator.gitlab.com/external-routes"], ","),
		Buckets:   tr.buckets, Pooler: "pgbouncer.example.com",
	}
	out.objects = release.Objects
	for _, name := range values.All[string](core.Object["spec"], nil) {
		release.Named = append(release.Named, name)
	}
	failures, err := tr.judge.Start(t.Context(), release)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range failures {
		if !harmless.MatchString(f.String()) {
			out.failures = append(out.failures, f)
		}
	}
	return out
}

// harmless matches the files that the published charts name for all of Rails, and that only the API of webservice reads.
var harmless = regexp.MustCompile(`^file /etc/gitlab/(openbao/\S+|mailroom/\w+_webhook_secret), for gitlab-(sidekiq|toolbox)`)

// instance returns the GitLabCore of a file for the trial's chart, with further chart values. A null removes a value.
func (tr trial) instance(t *testing.T, file string, parts ...string) *unstructured.Unstructured {
	t.Helper()
	text := regexp.MustCompile("(?s)apiVersion: apps.gitlab.com/v2alpha1\nkind: GitLabCore\n[^`]*(?:`[^`][^`]*)*").FindString(testfile.Text(t, file))
	u := &unstructured.Unstructured{}
	add := func(text string) {
		var tree map[string]any
		if err := yaml.Unmarshal([]byte(text), &tree); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		u.Object = values.MergePatch(u.Object, tree)
	}
	add(text)
	add("metadata: {name: gitlab, namespace: prod}")
	if tr.version == "9.11.4" { // The advice of BundledServer.
		parts = append([]string{`{postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}}`}, parts...)
	}
	for _, part := range parts {
		add("spec: {chart: {values: " + part + "}}")
	}
	unstructured.RemoveNestedField(u.Object, "spec", "chart", "valuesFrom")
	if err := unstructured.SetNestedStringMap(u.Object, map[string]string{"type": "Static", "version": tr.version}, "spec", "version"); err != nil {
		t.Fatal(err)
	}
	return u
}

func TestTheExamplesStart(t *testing.T) {
	samples, err := filepath.Glob("../../config/samples/gitlabcore_*.yaml")
	if err != nil || len(samples) == 0 {
		t.Fatalf("found no samples: %v", err)
	}
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		files := append([]string{example}, samples...)
		if tr.published {
			for _, pattern := range []string{"../routes/testdata/valid/*.yaml", *more} {
				found, _ := filepath.Glob(pattern)
				files = append(files, found...)
			}
		}
		for _, file := range files {
			t.Run(filepath.Base(file), func(t *testing.T) {
				core := tr.instance(t, file)
				if values.At(core.Object, "spec", "networking") != nil {
					core = tr.instance(t, file, tr.withoutTimeout(t))
				}
				if got := tr.start(t, core); !got.clean() {
					t.Error(got)
				}
			})
		}
	})
}

func (v verdicts) clean() bool { return len(v.refusals)+len(v.findings)+len(v.failures) == 0 }

func (v verdicts) String() string {
	return fmt.Sprintf("\nrefused: %q\ngate: %q\njudge: %q\nother warnings: %q", v.refusals, v.findings, v.failures, v.others)
}

// agree reports whether both or neither say that something is missing, and the gate names each Service and Secret that is.
func (v verdicts) agree() bool {
	unnamed := slices.ContainsFunc(v.failures, func(f startup.Failure) bool {
		name, _, _ := strings.Cut(f.Name, " ")
		return (f.Kind == "Service" || f.Kind == "Secret") && !strings.Contains(strings.Join(v.findings, " "), `"`+name+`"`)
	})
	return !unnamed && (len(v.failures) > 0) == (len(v.findings) > 0)
}

// TestTheGateAgreesWithTheJudge is the law that a GitLab which is admitted without a finding is complete, and its converse.
func TestTheGateAgreesWithTheJudge(t *testing.T) {
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		if got := tr.start(t, tr.instance(t, example, tr.base()...)); !got.clean() {
			t.Fatalf("before any switch is flipped: %s", got)
		}
		all := tr.switches(t)
		var trials [][]flip
		for _, one := range all {
			trials = append(trials, []flip{one})
		}
		random := rand.New(rand.NewPCG(*seed, 0))
		for range *pairs {
			order := random.Perm(len(all))
			trials = append(trials, []flip{all[order[0]], all[order[1]]})
		}
		for _, flips := range trials {
			var names []string
			parts := tr.base()
			for _, f := range flips {
				names, parts = append(names, f.String()), append(parts, f.values())
			}
			t.Run(strings.Join(names, ","), func(t *testing.T) {
				t.Parallel()
				got := tr.start(t, tr.instance(t, example, parts...))
				reason := needNotAgree(flips)
				switch {
				case got.byChart:
					t.Log("the chart refuses it")
				case len(got.refusals) == 0 && got.agree():
					t.Logf("both find %d: %q", len(got.findings), got.findings)
				case reason != "":
					t.Log("they differ, since " + reason)
				default:
					t.Error(got)
				}
			})
		}
	})
}

// TestWhatIsMissingIsFound holds the judge and the gate to known mistakes, so that they cannot agree by finding nothing.
func TestWhatIsMissingIsFound(t *testing.T) {
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		for name, c := range map[string]struct{ version, mistake, failure, field, remedy string }{
			"a registry for Rails alone": {
				"", `{global: {registry: {enabled: true}}}`, "Service gitlab-registry", "global.registry.enabled", `{global: {registry: {api: {host: images.example.com}}}}`,
			},
			"a registry for webservice alone": {
				"published", `{gitlab: {webservice: {registry: {enabled: true}}}}`, "Service gitlab-registry", "gitlab.webservice.registry.enabled",
				`{gitlab: {webservice: {registry: null}}}`,
			},
			"a registry without Rails": {
				"10.3.0", `{registry: {enabled: true}, global: {registry: {enabled: false}}}`, "registry's tokens", "global.registry.enabled", `{global: {registry: {enabled: true}}}`,
			},
			"repositories on a pod's disk": {
				"", `{gitlab: {gitaly: {persistence: {enabled: false}}}}`, "store repositories", "gitlab.gitaly.persistence.enabled", `{gitlab: {gitaly: {persistence: null}}}`,
			},
			"a renamed Gitaly": {
				"published", `{gitlab: {gitaly: {nameOverride: repos}}}`, "StatefulSet gitlab-gitaly", "gitlab.gitaly.nameOverride", `{gitlab: {gitaly: {nameOverride: null}}}`,
			},
			"a registry without storage": {"9.11.4", `{registry: {enabled: true}}`, "store images", "registry.enabled", `{registry: {storage: {secret: images}}}`},
			"Pages without a store": {
				"", `{global: {pages: {enabled: true, objectStore: {enabled: false}}}}`, "store pages", "global.pages.objectStore.enabled",
				`{global: {pages: {objectStore: {enabled: true}}}}`,
			},
			"Pages on a pod's disk": {
				"10.3.0", `{global: {pages: {enabled: true, objectStore: {enabled: false}, localStore: {enabled: true}}}}`, "store pages", "global.pages.localStore.enabled", "",
			},
			"uploads on a pod's disk": {
				"10.3.0", `{global: {appConfig: {object_store: {enabled: false}, uploads: {enabled: false}, lfs: {enabled: false}, artifacts: {enabled: false}, packages: {enabled: false}}}}`,
				"store uploads", "global.appConfig.uploads.enabled", `{global: {appConfig: {object_store: {enabled: true}, uploads: {enabled: true}}}}`,
			},
			"a toolbox without its file": {
				"10.3.0", `{gitlab: {toolbox: {backups: {objectStorage: {config: null}}}}}`, "file /etc/gitlab/.s3cfg", "gitlab.toolbox.backups.objectStorage.backend",
				`{gitlab: {toolbox: {enabled: false}}}`,
			},
			"Redis without a Secret": {
				"", `{global: {redis: {host: cache.example.com, auth: {secret: ""}}}}`, "Secret gitlab-redis-secret", "global.redis.host", `{global: {redis: {auth: {enabled: false}}}}`,
			},
			"Praefect without a database": {
				"10.3.0", `{global: {praefect: {enabled: true}}}`, "database", "global.praefect.enabled",
				`{global: {praefect: {psql: {host: db.example.com}, dbSecret: {secret: praefect}}}}`,
			},
			"OpenBao is not installed": {"10.3.0", `{global: {openbao: {enabled: true}}}`, "route to OpenBao", "global.openbao.enabled", `{global: {openbao: {host: bao.example.org}}}`},
			"no route for SSH": {
				"", `{gitlab: {gitlab-shell: {service: {type: ClusterIP}}}}`, "route to SSH", "gitlab.gitlab-shell.service.type", `{gitlab: {gitlab-shell: {service: {type: NodePort}}}}`,
			},
			"no route to the registry": {
				"10.3.0", `{registry: {enabled: true, ingress: {enabled: false}}}`, "route to the registry", "registry.ingress.enabled", `{registry: {ingress: {enabled: true}}}`,
			},
			"no route to KAS": {"published", `{gitlab: {kas: {ingress: {enabled: false}}}}`, "route to KAS", "gitlab.kas.ingress.enabled", `{gitlab: {kas: {ingress: {enabled: true}}}}`},
			"no route to Pages": {
				"published", `{global: {pages: {enabled: true}}, gitlab: {gitlab-pages: {ingress: {enabled: false}}}}`, "route to Pages", "gitlab.gitlab-pages.ingress.enabled",
				`{gitlab: {gitlab-pages: {ingress: {enabled: true}}}}`,
			},
			"a self-signed certificate": {
				"", `{global: {ingress: {tls: null}}}`, "certificate to GitLab", "global.ingress.enabled",
				`{global: {ingress: {configureCertmanager: true}}, certmanager-issuer: {email: admin@example.com}}`,
			},
			"a wildcard from the chart's issuer": {
				"published", `{global: {pages: {enabled: true}, ingress: {tls: null, configureCertmanager: true}}, certmanager-issuer: {email: admin@example.com}}`,
				"certificate to Pages", "global.pages.enabled", `{gitlab: {gitlab-pages: {ingress: {tls: {secretName: pages-tls}}}}}`,
			},
			"a Gateway without certificates": {
				"10.3.0", `{global: {ingress: null, gatewayApi: {enabled: true}}, gatewayApiResources: {class: {name: cilium}}}`, "certificate to GitLab", "global.gatewayApi.enabled",
				`{global: {gatewayApi: {configureCertmanager: true}}, certmanager-issuer: {email: admin@example.com}}`,
			},
			"the Secrets Job without its Role": {
				"", `{shared-secrets: {rbac: {create: true}, serviceAccount: {create: true, name: ""}}}`, "rights to create Secrets", "shared-secrets.serviceAccount.name",
				`{shared-secrets: null}`,
			},
			"an account that only Helm gives the Role": {
				"", `{shared-secrets: {rbac: {create: true}, serviceAccount: {name: own}}}`, "rights to create Secrets", "shared-secrets.serviceAccount.name",
				`{shared-secrets: {rbac: {create: false}}}`,
			},
			"a route to a Gateway that nothing creates": {
				"10.3.0", `{gitlab: {gitlab-shell: {service: null, gatewayRoute: {enabled: true}}}}`, "route to SSH", "gitlab.gitlab-shell.gatewayRoute.enabled",
				`{global: {gatewayApi: {enabled: true, gatewayRef: {name: edge}}}}`,
			},
			"the class of the bundled NGINX": {
				"10.3.0", `{global: {ingress: {class: null}}}`, "route to GitLab", "global.ingress.enabled", `{global: {ingress: {class: traefik}}}`,
			},
		} {
			if c.version != "" && c.version != tr.version && (c.version != "published" || !tr.published) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				got := tr.start(t, tr.instance(t, example, append(tr.base(), c.mistake)...))
				if !strings.Contains(fmt.Sprint(got.failures), c.failure) || !strings.Contains(fmt.Sprint(got.findings), "spec.chart.values."+c.field+": ") {
					t.Errorf("want the failure %q and a finding at %s: %s", c.failure, c.field, got)
				}
				if c.remedy == "" {
					return
				}
				if got = tr.start(t, tr.instance(t, example, append(tr.base(), c.mistake, c.remedy)...)); !got.clean() {
					t.Errorf("after the remedy: %s", got)
				}
			})
		}
	})
}
