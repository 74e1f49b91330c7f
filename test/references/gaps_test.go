package references_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/changes"
)

var fleets = flag.Int("fleets", 4, "how many random repositories have an input broken")

// part is a Kustomization of a cluster with the folder that it applies. Its name is that of its namespace.
type part struct{ cluster, name string }

func (p part) folder() string { return p.cluster + "/" + p.name }
func (p part) file() string   { return "clusters/" + p.cluster + "/" + p.name + ".yaml" }

// mistake is what the new revision gets wrong in a part: fields of its Kustomization, and objects. NAME is the name of the part.
type mistake struct{ code, spec, objects string }

func pod(name, spec string) string {
	return changes.Object("v1", "Pod", name+", namespace: NAME", "spec: {containers: [{name: a, image: a}], "+spec+"}")
}

func secret(name string) string { return changes.Object("v1", "Secret", name, "data: {key: eA==}") }

func mistakes() []mistake {
	mounting := func(name string) string { return "volumes: [{name: v, secret: {secretName: " + name + "}}]" }
	return []mistake{
		{code: "DependencyMissing", spec: "dependsOn: [{name: flux-sytsem}]"},
		{code: "DependencyMissing", spec: "dependsOn: [{name: before-NAME}]"},
		{code: "DependencyMissing", spec: "healthChecks: [{apiVersion: apps/v1, kind: Deployment, name: gone-NAME, namespace: NAME}]"},
		{code: "ReferenceMissing", objects: pod("slip", mounting("NAME-lgoin")) + secret("NAME-login, namespace: NAME")},
		{code: "ReferenceMissing", objects: pod("apart", mounting("NAME-token")) + secret("NAME-token, namespace: default")},
		{code: "NamespaceMissing", objects: secret("lost, namespace: lost-NAME")},
		{
			code: "SelectorUnmatched",
			objects: changes.Workload("Deployment", "front, namespace: NAME", "front", "a", "") +
				changes.Object("v1", "Service", "front-http, namespace: NAME", "spec: {selector: {app: other}, ports: [{port: 80}]}"),
		},
		{
			code: "AppliedTooLate",
			objects: changes.Object("NAME.example.com/v1", "Disk", "first, namespace: NAME", "spec: {}") +
				changes.Kustomization("NAME-crds", "./crds/NAME", "prune: true"),
		},
		{code: "DataLoss"},
	}
}

// randomFleet returns two clusters whose parts have one mistake each, and otherwise use each other correctly.
func randomFleet(random *rand.Rand) (changes.Files, []part, map[part]mistake) {
	files, made := changes.Files{}, map[part]mistake{}
	var parts []part
	names := []string{"billing", "catalog", "delivery", "search"}
	for _, cluster := range []string{"prod", "staging"} {
		files["clusters/"+cluster+"/sync.yaml"] = changes.Cluster(cluster)
		for i := range 4 * len(names) { // They show that the files are meant to create all namespaces.
			files["clusters/"+cluster+"/namespaces.yaml"] += changes.Object("v1", "Namespace", fmt.Sprint("team-", i), "")
		}
		for i, name := range names {
			p, m, next := part{cluster, name}, mistakes()[random.IntN(len(mistakes()))], names[(i+1)%len(names)]
			named := strings.NewReplacer("NAME", name).Replace
			claim := changes.Claim("data, namespace: "+name, "1Gi", "")
			if m.code == "DataLoss" {
				claim = "<<" + claim + "|>>"
			}
			files[p.file()] = changes.Kustomization(name, "./"+p.folder(), "prune: true, <<|"+named(m.spec)+">>")
			files["clusters/"+cluster+"/namespaces.yaml"] += changes.Object("v1", "Namespace", name, "")
			files[p.folder()+"/kustomization.yaml"] = "resources:\n- objects.yaml\n"
			files[p.folder()+"/objects.yaml"] = claim + secret("from-"+name+", namespace: "+next) +
				named(pod("user", "imagePullSecrets: [{name: from-"+names[(i+len(names)-1)%len(names)]+"}]")+"<<|"+m.objects+">>")
			files["crds/"+name+"/crd.yaml"] = changes.CRD(name+".example.com", "")
			parts, made[p] = append(parts, p), m
		}
	}
	return files, parts, made
}

// breakage makes an input unreadable. One that is unrelated adds a file that no cluster applies.
type breakage struct {
	name      string
	unrelated bool
	// file is the one to change, and edit gives its new text.
	file func(part) string
	edit func(text string) string
}

func breakages() []breakage {
	objects := func(p part) string { return p.folder() + "/objects.yaml" }
	fixed := func(name string) func(part) string { return func(part) string { return name } }
	to := func(text string) func(string) string { return func(string) string { return text } }
	return []breakage{
		{name: "invalid YAML", file: objects, edit: func(text string) string { return text + "\na: @b\n" }},
		{name: "git-crypt", file: objects, edit: to("\x00GITCRYPT\x00\x8f\xfe\x01")},
		{name: "a missing file", file: objects, edit: to("")},
		{
			name: "a remote base", file: func(p part) string { return p.folder() + "/kustomization.yaml" },
			edit: to("resources:\n- https://git.example.com/vendor/base.git//deploy?ref=v1\n"),
		},
		{name: "an artifact", file: part.file, edit: func(text string) string {
			return strings.Replace(text, "GitRepository, name: flux-system", "OCIRepository, name: vendor", 1) +
				changes.Object("source.toolkit.fluxcd.io/v1", "OCIRepository", "vendor, namespace: flux-system", "spec: {interval: 1h, url: 'oci://example.com/a'}")
		}},
		{name: "a helmfile", unrelated: true, file: fixed("bootstrap/helmfile.yaml"), edit: to("releases:\n- name: cilium\n  namespace: kube-system\n")},
		{name: "an invalid example", unrelated: true, file: fixed("docs/example.yaml"), edit: to("apiVersion: v1\nkind: Secret\ndata:\n  a: @B@\n")},
	}
}

type report struct {
	Results []result
	Summary struct {
		Notes      []string
		NotChecked []struct{ Names []string }
	}
	exit int
}

func run(t *testing.T, dir string, args []string) report {
	t.Helper()
	var out, errors strings.Builder
	var r report
	r.exit = cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &out, Stderr: &errors, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false },
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}, slices.Concat([]string{"validate", "--no-cache", "--all-warnings", "-o", "json"}, args))
	if err := json.Unmarshal([]byte(out.String()), &r); err != nil {
		t.Fatalf("no report: %v: %s", err, errors.String())
	}
	return r
}

// about returns the codes of the findings at a part, sorted and each once.
func (r report) about(p part) []string {
	codes := map[string]bool{}
	for _, f := range r.Results {
		if strings.HasSuffix(f.File, p.file()) || strings.Contains(f.File, p.folder()+"/") {
			codes[f.Code] = true
		}
	}
	return slices.Sorted(maps.Keys(codes))
}

// Each finding stays, or the run names the gap that hid it. A gap adds no finding elsewhere, and changes no other cluster.
func TestAGapHidesNothingSilently(t *testing.T) {
	for n := range uint64(*fleets) {
		t.Run(fmt.Sprint("seed ", *seed+n), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(*seed+n, 0))
			files, parts, made := randomFleet(random)
			dir, args, revisions := files.Write(t), []string{"--base", "old", "new"}, []string{"old", "new"}
			if (*seed+n)%2 == 1 {
				dir, args, revisions = filepath.Join(dir, "new"), []string{"."}, []string{"."}
			}
			whole := run(t, dir, args)
			for _, p := range parts {
				if code := made[p].code; (code != "DataLoss" || len(revisions) > 1) && !slices.Contains(whole.about(p), code) {
					t.Fatalf("%v has %v, want %s", p, whole.about(p), code)
				}
			}
			for _, b := range breakages() {
				broken, revision := parts[random.IntN(len(parts))], revisions[random.IntN(len(revisions))]
				restore := rewrite(t, filepath.Join(dir, revision, b.file(broken)), b.edit)
				for _, violation := range violations(whole, run(t, dir, args), parts, broken, b.unrelated) {
					t.Errorf("with %s in %s/%s: %s", b.name, revision, b.file(broken), violation)
				}
				restore()
			}
		})
	}
}

func violations(whole, got report, parts []part, broken part, unrelated bool) []string {
	var out []string
	for _, p := range parts {
		before, after := whole.about(p), got.about(p)
		lost := slices.ContainsFunc(before, func(code string) bool { return !slices.Contains(after, code) })
		added := slices.ContainsFunc(after, func(code string) bool { return !slices.Contains(before, code) })
		named := slices.ContainsFunc(got.Summary.Notes, func(note string) bool {
			gap, hidden, _ := strings.Cut(note, "known: ")
			return strings.Contains(hidden, p.name) && (strings.Contains(gap, broken.name) || strings.Contains(gap, "vendor/base"))
		})
		switch {
		case !lost && !added:
		case unrelated || p.cluster != broken.cluster:
			out = append(out, fmt.Sprintf("%v is not reached by the gap, and has %v in place of %v", p, after, before))
		case p == broken:
			if lost && (got.exit == 0 || len(after) == 0) {
				out = append(out, fmt.Sprintf("%v lost %v, has %v, and the exit code is %d", p, before, after, got.exit))
			}
		case added || !named:
			out = append(out, fmt.Sprintf("%v has %v in place of %v, with the notes %q", p, after, before, got.Summary.Notes))
		}
	}
	return out
}

// rewrite changes a file, and returns the function that undoes it. An empty file does not exist.
func rewrite(t *testing.T, name string, edit func(string) string) (restore func()) {
	t.Helper()
	write := func(text string) {
		err := os.MkdirAll(filepath.Dir(name), 0o700)
		if err == nil {
			err = os.WriteFile(name, []byte(text), 0o600)
		}
		if err == nil && text == "" {
			err = os.Remove(name)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	old, _ := os.ReadFile(name) // It may be new.
	write(edit(string(old)))
	return func() { write(string(old)) }
}
