package gitops

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// cluster has facts: resources by kind and name, and the files of one repository.
type cluster struct {
	resources map[string]string
	files     fstest.MapFS
}

func (k cluster) Resource(_, kind, _, name string) map[string]any {
	text, ok := k.resources[kind+" "+name]
	if !ok {
		return nil
	}
	return parsed(text).Object
}

func (k cluster) Repository(string, string) (remote.Tree, error) {
	if k.files == nil {
		return remote.Tree{}, remote.ErrNoFiles
	}
	return remote.Tree{Files: k.files}, nil
}

func parsed(text string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	_ = yaml.Unmarshal([]byte(text), &u.Object) // A wrong text gives an empty resource, which fails its test.
	return u
}

func fluxResource(spec string) *unstructured.Unstructured {
	return parsed("apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web, namespace: apps}\nspec: " + spec)
}

func argo(spec string) *unstructured.Unstructured {
	return parsed("apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web, namespace: argocd}\nspec: " + spec)
}

func first(u *unstructured.Unstructured, facts Facts) Release {
	releases, _ := Releases(u, facts)
	return releases[0]
}

// kustomized is a kustomization file in the folder infra.
func kustomized(chart string) *unstructured.Unstructured {
	return parsed("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nmetadata: {name: infra}\nnamespace: apps\nhelmCharts: [" + chart + "]")
}

func TestWhereTheChartOfAReleaseIs(t *testing.T) {
	facts := cluster{resources: map[string]string{
		"HelmRepository acme":  "spec: {url: https://charts.example.com/}",
		"OCIRepository web":    "spec: {url: oci://registry.example.com/charts/web, ref: {tag: 1.2.3}}",
		"OCIRepository ranged": "spec: {url: oci://registry.example.com/charts/web, ref: {tag: latest, semver: 1.x}}",
		"HelmChart made":       "spec: {chart: web, version: 2.x, sourceRef: {kind: HelmRepository, name: acme}}",
		"GitRepository fleet":  "spec: {url: https://git.example.com/fleet}",
	}, files: fstest.MapFS{
		"charts/web/Chart.yaml": {}, "plain/pod.yaml": {}, "infra/charts/web/Chart.yaml": {}, "infra/charts/pulled-1.0.0/pulled/Chart.yaml": {},
	}}
	for name, c := range map[string]struct {
		of   *unstructured.Unstructured
		want []string // repository, name, version, path and what is unresolved of each chart
	}{
		"a chart repository":              {fluxResource("{chart: {spec: {chart: web, version: 1.x, sourceRef: {kind: HelmRepository, name: acme}}}}"), []string{"https://charts.example.com web 1.x  "}},
		"a repository that is not known":  {fluxResource("{chart: {spec: {chart: web, sourceRef: {kind: HelmRepository, name: none}}}}"), []string{" web   HelmRepository apps/none not found"}},
		"a registry":                      {fluxResource("{chartRef: {kind: OCIRepository, name: web}}"), []string{"oci://registry.example.com/charts web 1.2.3  "}},
		"a range wins over a tag":         {fluxResource("{chartRef: {kind: OCIRepository, name: ranged}}"), []string{"oci://registry.example.com/charts web 1.x  "}},
		"a HelmChart":                     {fluxResource("{chartRef: {kind: HelmChart, name: made}}"), []string{"https://charts.example.com web 2.x  "}},
		"an artifact of another":          {fluxResource("{chartRef: {kind: ExternalArtifact, name: a}}"), []string{"    ExternalArtifact apps/a not found"}},
		"a folder of the repository":      {fluxResource("{chart: {spec: {chart: ./charts/web, version: 9.9.9, sourceRef: {kind: GitRepository, name: fleet}}}}"), []string{" web  charts/web "}},
		"a patch without a chart":         {fluxResource("{values: {a: 1}}"), []string{"    neither spec.chart nor spec.chartRef is set"}},
		"a chart of Argo CD":              {argo("{source: {repoURL: registry.example.com/charts, chart: web, targetRevision: 1.x}}"), []string{"oci://registry.example.com/charts web 1.x  "}},
		"a folder of Argo CD":             {argo("{source: {repoURL: https://git.example.com/fleet, path: charts/web}}"), []string{" web  charts/web "}},
		"a folder without a chart":        {argo("{source: {repoURL: https://git.example.com/fleet, path: plain}}"), nil},
		"a folder that does not exist":    {argo("{source: {repoURL: https://git.example.com/fleet, path: charts/wbe}}"), nil},
		"a folder outside the repository": {argo("{source: {repoURL: https://git.example.com/fleet, path: ../../charts/web}}"), nil},
		"several sources": {argo("{source: {chart: ignored}, sources: [{repoURL: https://a.example.com, chart: a}, {repoURL: https://git.example.com/fleet, ref: values}]}"),
			[]string{"https://a.example.com a   "}},
		"a chart of Kustomize":            {kustomized("{name: web, repo: https://a.example.com/, version: 1.x}"), []string{"https://a.example.com web 1.x  "}},
		"one that may be a release to be": {kustomized("{name: far, repo: oci://a.example.com/charts, devel: true}"), []string{"oci://a.example.com/charts far >0.0.0-0  "}},
		"one that was pulled before":      {kustomized("{name: pulled, repo: https://a.example.com, version: 1.0.0}"), []string{" pulled  infra/charts/pulled-1.0.0/pulled "}},
		"one that lies beside the file":   {kustomized("{name: web}"), []string{" web  infra/charts/web "}},
		"one that does not":               {kustomized("{name: far}"), []string{" far  infra/charts/far "}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			releases, _ := Releases(c.of, facts)
			for _, r := range releases {
				got = append(got, strings.Join([]string{r.Chart.Repository, r.Chart.Name, r.Chart.Version + r.Chart.Tag, r.Chart.Path, r.Chart.Unresolved}, " "))
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

func TestTheNameOfAReleaseIsThatOfHelm(t *testing.T) {
	long := strings.Repeat("a", 60)
	for name, c := range map[string]struct {
		of   *unstructured.Unstructured
		want string
	}{
		"the resource's own":             {fluxResource("{}"), "apps/web"},
		"with the namespace it lands in": {fluxResource("{targetNamespace: other}"), "other/other-web"},
		"one that is set":                {fluxResource("{targetNamespace: other, releaseName: site}"), "other/site"},
		"a long one is cut":              {fluxResource("{releaseName: " + long + "}"), "apps/" + strings.Repeat("a", 40) + "-11ee391211c6"},
		"of Argo CD":                     {argo("{destination: {namespace: apps}, source: {chart: web}}"), "apps/web"},
		"of Kustomize":                   {kustomized("{name: web}"), "apps/release-name"},
		"of Kustomize, in another one":   {kustomized("{name: web, releaseName: site, namespace: b}"), "b/site"},
		"of Argo CD, in another one":     {argo("{destination: {namespace: apps}, source: {chart: web, helm: {releaseName: site, namespace: b}}}"), "b/site"},
	} {
		t.Run(name, func(t *testing.T) {
			if key := first(c.of, cluster{}).Key; key.Namespace+"/"+key.Name != c.want {
				t.Errorf("got %s/%s, want %s", key.Namespace, key.Name, c.want)
			}
		})
	}
}

// strict is a chart that knows a tag, and needs a host.
func strict(t *testing.T) *chart.Chart {
	t.Helper()
	c, err := chart.FromFiles([]chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\n")},
		{Name: "values.yaml", Data: []byte("image: {tag: '1'}\nreplicas: 1\n")},
		{Name: "values-small.yaml", Data: []byte("replicas: none\n")},
		{Name: "values.schema.json", Data: []byte(`{"required": ["host"], "properties": {
			"image": {"properties": {"tag": {"type": "string"}}, "additionalProperties": false}, "replicas": {"type": "integer"}, "host": {"maxLength": 3}}}`)},
	}, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestWhatIsNotKnownIsNoFault(t *testing.T) {
	for name, c := range map[string]struct {
		spec string
		want []string
	}{
		"all is known":                         {"{values: {replicas: many}}", []string{"error spec.values.host", "error spec.values.replicas"}},
		"a variable may be a number":           {"{values: {host: a, replicas: '${replicas}'}}", nil},
		"a variable may be short":              {"{values: {host: '${host}.example.com'}}", nil},
		"a fault beside a variable":            {"{values: {host: a, image: {tagg: {a: 1, b: '${tag}'}}}}", []string{"error spec.values.image.tagg"}},
		"what has no variable is a fault":      {"{values: {host: '${host}', image: {tagg: 1}}}", []string{"error spec.values.image.tagg"}},
		"an encrypted value":                   {"{values: {host: 'ENC[AES256_GCM,data:x]'}}", nil},
		"a Secret may have what is missing":    {"{values: {replicas: many}, valuesFrom: [{kind: Secret, name: none}]}", []string{"warning spec.values.host", "error spec.values.replicas"}},
		"a schema that is not asked":           {"{install: {disableSchemaValidation: true}, values: {host: a, replicas: many}}", []string{"warning spec.values.replicas"}},
		"a key that a ConfigMap does not have": {"{values: {host: a}, valuesFrom: [{kind: ConfigMap, name: settings, valuesKey: other}]}", []string{"error spec.valuesFrom[0]"}},
		"the same, but optional":               {"{values: {host: a}, valuesFrom: [{kind: ConfigMap, name: settings, valuesKey: other, optional: true}]}", nil},
		"a ConfigMap that is no YAML":          {"{values: {host: a}, valuesFrom: [{kind: ConfigMap, name: settings, valuesKey: broken}]}", []string{"error spec.valuesFrom[0]"}},
	} {
		t.Run(name, func(t *testing.T) {
			facts := cluster{resources: map[string]string{"ConfigMap settings": "data: {values.yaml: 'a: 1', broken: 'a: b: c'}"}}
			checker := schema.NewChecker()
			checker.Helm4 = true
			checked, err := first(fluxResource(c.spec), facts).Check(t.Context(), Request{Tools: chartcheck.Tools{Schemas: checker}, Chart: strict(t), NoRender: true})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range checked.Faults {
				got = append(got, f.Severity.String()+" "+f.Field)
			}
			slices.Sort(got)
			slices.SortFunc(c.want, strings.Compare)
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("-want +got:\n%s\n%v", diff, checked.Faults)
			}
		})
	}
}

func TestAMisspelledFieldIsNamed(t *testing.T) {
	for name, c := range map[string]struct {
		of   *unstructured.Unstructured
		want []string
	}{
		"of a kustomization file": {kustomized("{name: web, valuesInlin: {a: 1}, valuesInline: {nam: 1}}"), []string{"helmCharts[0].valuesInlin"}},
		"of none":                 {fluxResource("{values: {valeus: 1}}"), nil},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, f := range misspelled(c.of) {
				got = append(got, f.Field)
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

func TestValuesFilesReplaceTheDefaults(t *testing.T) {
	changed, err := Source{ValuesFiles: []string{"values-small.yaml"}}.WithValuesFiles(strict(t), chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := changed.Helm()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]any{"replicas": "none"}, loaded.Values); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if _, err := (Source{ValuesFiles: []string{"none.yaml"}}).WithValuesFiles(strict(t), chart.DefaultLimits()); err == nil {
		t.Error("a file that is missing is accepted")
	}
	if _, err := (Source{ValuesFiles: []string{"none.yaml"}, IgnoreMissingFiles: true}).WithValuesFiles(strict(t), chart.DefaultLimits()); err != nil {
		t.Error(err)
	}
}

func TestAChartFolderGetsTheSubchartsBesideIt(t *testing.T) {
	files := fstest.MapFS{
		"charts/web/Chart.yaml":    {Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\ndependencies: [{name: lib, version: 1.x, repository: 'file://../lib'}]\n")},
		"charts/lib/Chart.yaml":    {Data: []byte("apiVersion: v2\nname: lib\nversion: 1.0.0\n")},
		"charts/alone/Chart.yaml":  {Data: []byte("apiVersion: v2\nname: alone\nversion: 1.0.0\ndependencies: [{name: far, version: 1.x, repository: 'https://charts.example.com'}]\n")},
		"charts/itself/Chart.yaml": {Data: []byte("apiVersion: v2\nname: itself\nversion: 1.0.0\ndependencies: [{name: itself, version: 1.x, repository: 'file://.'}]\n")},
	}
	charts := Charts{Catalogue: &chart.Catalogue{}, Limits: chart.DefaultLimits()}
	opened, err := charts.Open(t.Context(), Source{Files: files, Path: "charts/web"})
	if err != nil {
		t.Fatal(err)
	}
	if loaded, err := opened.Helm(); err != nil || len(loaded.Dependencies()) != 1 {
		t.Errorf("the chart has %d subcharts (%v)", len(loaded.Dependencies()), err)
	}
	for _, folder := range []string{"charts/alone", "charts/itself"} {
		_, err := charts.Open(t.Context(), Source{Files: files, Path: folder})
		release := first(fluxResource("{valuesFrom: [{kind: ConfigMap, name: settings}]}"), cluster{resources: map[string]string{"ConfigMap settings": "data: {}"}})
		if err == nil {
			t.Fatalf("%s was opened", folder)
		}
		faults := release.Unchecked(err, release.Values(nil))
		if len(faults) != 2 || faults[0].Severity != finding.Warning || faults[0].Code != finding.ChartPending || faults[1].Code != finding.ReferenceMissing {
			t.Errorf("%s: %+v", folder, faults)
		}
	}
}

// TestAFewLettersCannotMakeAListWithoutEnd: Helm gives a list all items up to the one that is set.
func TestAFewLettersCannotMakeAListWithoutEnd(t *testing.T) {
	name := strings.Repeat("[5000]", 3)
	got := first(argo("{source: {repoURL: https://a.example.com, chart: web, helm: {parameters: [{name: 'a"+name+"', value: x}, {name: 'b[3]', value: x}]}}}"), cluster{}).Values(nil)
	if len(got.Faults) != 1 || got.Faults[0].Severity != finding.Error || got.Effective.SetAnywhere([]string{"a"}) {
		t.Errorf("got %v", got.Faults)
	}
}
