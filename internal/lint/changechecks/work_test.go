package changechecks_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/admissionpolicy"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	. "github.com/portcullis-operator/portcullis/test/changes"
)

type storeInMemory struct{ memo.Map[string, []byte] }

func (s *storeInMemory) Get(key []byte) ([]byte, bool) { return s.Load(string(key)) }
func (s *storeInMemory) Put(key, value []byte) {
	s.Map.Get(string(key), func() []byte { return value })
}

func systemIn(t *testing.T, dir string, store memo.Store) workspace.System {
	t.Helper()
	return workspace.System{
		WorkingDir: dir, Store: store, Logf: t.Logf, Lookup: func(string) (string, bool) { return "", false },
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}
}

// compared compares the revisions in a directory from Write. It returns the workspace, which has counted its work, and the messages.
func compared(t *testing.T, dir string, store memo.Store) (*workspace.Workspace, string) {
	t.Helper()
	w := workspace.New(systemIn(t, dir, store), workspace.Options{Base: "old", KubeVersion: "1.37.2"}, noOtherCheckers)
	result, err := w.Validate(t.Context(), []string{"new"})
	if err != nil {
		t.Fatal(err)
	}
	report.Lines(result.Entries...) // Masking is a part of the work.
	var messages strings.Builder
	for _, e := range result.Entries {
		for _, f := range e.Findings {
			fmt.Fprintln(&messages, e.Cluster, f.Message)
		}
	}
	return w, messages.String()
}

func settings(name, mode string) string {
	return Object("v1", "ConfigMap", name+", namespace: web", "data: {mode: "+mode+"}")
}

func TestAPolicyIsEvaluatedOnceForEqualRequests(t *testing.T) {
	const passing = 5
	var manifests strings.Builder
	manifests.WriteString(admissionPolicy("configmaps", "object.data.mode != 'debug'", "", "") + settings("refused", "debug") + settings("edited", "<<a|debug>>"))
	for i := range passing {
		manifests.WriteString(settings(fmt.Sprint("c", i), "a"))
	}
	for _, clusters := range [][]string{{"a"}, {"a", "b", "c"}} {
		files := Files{"apps/all.yaml": Object("v1", "Namespace", "web", "") + manifests.String()}
		for _, name := range clusters {
			files["clusters/"+name+"/sync.yaml"] = Cluster(name) + Kustomization("apps", "./apps", "prune: true")
		}
		dir, store := files.Write(t), &storeInMemory{}
		// Each form of an object is created and updated. A later run repeats only the denials.
		for run, want := range []int{2 * (passing + 3), 2 * 2} {
			w, messages := compared(t, dir, store)
			if got := w.Computed(admissionpolicy.Evaluations); got != want {
				t.Errorf("run %d with %d clusters takes %d evaluations, want %d", run, len(clusters), got, want)
			}
			if got := strings.Count(messages, "makes the update fail"); got != len(clusters) {
				t.Errorf("run %d with %d clusters has these findings:\n%s", run, len(clusters), messages)
			}
		}
	}
}

// Each case changes one thing that a policy reads beside the object, which has passed before.
func TestAnAnswerHoldsOnlyForItsInputs(t *testing.T) {
	const withParams = "paramKind: {apiVersion: v1, kind: ConfigMap}"
	namespace := Object("v1", "Namespace", "web, labels: {stage: dev}", "")
	definition := Object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", `spec: {group: example.com, scope: Namespaced, `+
		`names: {kind: Queue, plural: queues}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, `+
		`properties: {spec: {type: object, properties: {mode: {type: string, default: <<a|b>>}}}}}}}]}`)
	for name, manifests := range map[string]string{
		"the policy": namespace + admissionPolicy("configmaps", "object.data.mode == '<<a|b>>'", "", ""),
		"the Namespace": strings.Replace(namespace, "dev", "<<dev|prod>>", 1) +
			admissionPolicy("configmaps", "namespaceObject.metadata.labels.stage == 'dev'", "", ""),
		"the parameter": namespace + settings("allowed", "<<a|b>>") +
			admissionPolicy("configmaps", "object.data.mode == params.data.mode", withParams, "paramRef: {name: allowed, parameterNotFoundAction: Deny}"),
		"a default of the CRD": namespace + definition + Object("example.com/v1", "Queue", "q, namespace: web", "spec: {}") +
			admissionPolicy("queues", "object.spec.mode == 'a' && object.spec.mode != ''", "", ""),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := Files{"clusters/a/sync.yaml": Cluster("a"), "clusters/a/all.yaml": manifests + settings("web", "a")}
			dir, store := files.Write(t), &storeInMemory{}
			for run := range 2 {
				if _, messages := compared(t, dir, store); !strings.Contains(messages, "fails ValidatingAdmissionPolicy rule") {
					t.Errorf("run %d has these findings:\n%s", run, messages)
				}
			}
		})
	}
}

func TestADocumentOfBothRevisionsIsParsedOnce(t *testing.T) {
	const unchanged = 5
	files := Files{"edited.yaml": strings.TrimPrefix(settings("edited", "<<a|b>>"), "---\n")}
	for i := range unchanged {
		files[fmt.Sprint(i, ".yaml")] = strings.TrimPrefix(settings(fmt.Sprint("c", i), "a"), "---\n")
	}
	w, _ := compared(t, files.Write(t), nil)
	if got := w.Computed(repo.Parses); got != unchanged+2 {
		t.Errorf("%d documents were parsed, want %d", got, unchanged+2)
	}
}

func TestAValuesFileOfBothRevisionsIsDecodedOnce(t *testing.T) {
	files := Chart(ConfigMap("mode: {{ .Values.mode }}")).With(Files{
		"root.yaml": Application("root", "apps", prune), "charts/web/shared.yaml": "mode: a", "apps/edited.yaml": settings("edited", "<<a|b>>"),
	})
	for _, name := range []string{"a", "b", "c"} {
		files["apps/"+name+".yaml"] = Application(name, "charts/web, helm: {valueFiles: [shared.yaml]}", prune)
	}
	w, _ := compared(t, files.Write(t), nil)
	if got := w.Computed(gitops.ValuesFiles); got != 1 {
		t.Errorf("the values file was decoded %d times", got)
	}
}

// The chart of the release is missing, which is a finding in both revisions. It is printed only if the release is edited.
func TestOnlyTheValuesOfAnEditedReleaseAreSearchedForCredentials(t *testing.T) {
	for tag, wantSearch := range map[string]bool{"a": false, "<<a|b>>": true} {
		files := Files{
			"clusters/b/sync.yaml": Cluster("b") + Object("v1", "Namespace", "web", ""), "clusters/b/edited.yaml": settings("edited", "<<a|b>>"),
			"clusters/b/web.yaml": HelmRelease("web", "values: {password: correct-horse, tag: "+tag+"}"),
		}
		w, messages := compared(t, files.Write(t), nil)
		if got := w.Computed(lint.CredentialSearches); (got > 0) != wantSearch || (messages != "") != wantSearch {
			t.Errorf("the tag %s takes %d searches, and has these findings:\n%s", tag, got, messages)
		}
	}
}

// Each changed owner with data has a step, which must not copy what it knows of the others.
func TestMemoryGrowsLinearlyWithChangedOwners(t *testing.T) {
	allocated := func(owners int) float64 {
		files := Files{"clusters/a/sync.yaml": Cluster("a") + Object("v1", "Namespace", "web", "")}
		for i := range owners {
			name := fmt.Sprint("app", i)
			files["clusters/a/"+name+".yaml"] = Kustomization(name, "./"+name, "prune: true, timeout: <<1|2>>m")
			files[name+"/all.yaml"] = settings(name, "<<a|b>>") + Claim(name+", namespace: web", "1Gi", "")
		}
		dir := files.Write(t)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		compared(t, dir, nil)
		runtime.ReadMemStats(&after)
		return float64(after.TotalAlloc - before.TotalAlloc)
	}
	allocated(1) // Some tables are made once in a process.
	few, many := allocated(30), allocated(150)
	if t.Logf("five times as many owners allocate %.1f times as much", many/few); many > 5.5*few {
		t.Fail()
	}
}
