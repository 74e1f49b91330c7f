//go:build bridge

package cases_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

var record = flag.String("record", "", "add the findings of a released command to "+releasedFile+", as `COMMIT=PATH`; use it with -every 1")

// releasedFile has a line for each finding that a released commit gave on a case.
const releasedFile = "released-findings.jsonl"

// releasedFinding has all that an ignore can say of a finding, and its fingerprint.
type releasedFinding struct {
	Case string `json:"case"`
	// Commits are those that gave it, separated by spaces.
	Commits     string `json:"commits"`
	Code        string `json:"code"`
	File        string `json:"file"`
	Line        int    `json:"line"`
	Key         string `json:"key,omitempty"`
	Resource    string `json:"resource,omitempty"`
	Object      string `json:"object,omitempty"`
	Application string `json:"application,omitempty"`
	Cluster     string `json:"cluster,omitempty"`
	Fingerprint string `json:"fingerprint,omitempty"`
}

type resourceName struct{ Kind, Namespace, Name string }

func (r resourceName) String() string {
	return strings.TrimSpace(r.Kind + " " + path.Join(r.Namespace, r.Name))
}

func (c testCase) isValidation() bool {
	return c.Args[0] == "validate" && !slices.Contains(c.Args, "--config")
}

// findings returns none if the command refuses to run.
func (c testCase) findings(t *testing.T, command runner, work string) ([]releasedFinding, int) {
	t.Helper()
	text, code := output(t, command, work, append(slices.Clip(c.Args), "-o", "json")...)
	var found struct {
		Results []struct {
			Code, File, Field, Fingerprint string
			Line                           int
			Resource, Object               resourceName
			Affects                        []struct{ Cluster, Application string }
		}
	}
	if len(text) > 0 {
		must(t, json.Unmarshal(text, &found))
	}
	var out []releasedFinding
	for _, r := range found.Results {
		f := releasedFinding{Code: r.Code, File: r.File, Line: r.Line, Key: r.Field, Resource: r.Resource.String(), Object: r.Object.String(), Fingerprint: r.Fingerprint}
		if len(r.Affects) == 1 {
			f.Cluster, f.Application = r.Affects[0].Cluster, r.Affects[0].Application
		}
		out = append(out, f)
	}
	return out, code
}

func readReleased(t *testing.T) []releasedFinding {
	t.Helper()
	text, err := os.ReadFile(releasedFile)
	must(t, err)
	var out []releasedFinding
	for line := range bytes.Lines(text) {
		var f releasedFinding
		must(t, json.Unmarshal(line, &f))
		out = append(out, f)
	}
	return out
}

func TestRecordReleasedFindings(t *testing.T) {
	commit, binary, wanted := strings.Cut(*record, "=")
	if !wanted {
		t.Skip("no -record")
	}
	all := readReleased(t)
	for _, name := range sampled(t, testCase.isValidation) {
		work := filepath.Join(t.TempDir(), "case")
		found, _ := checkout(t, name, work).findings(t, asProgram(binary), work)
		for _, f := range found {
			f.Case = name
			i := slices.IndexFunc(all, func(earlier releasedFinding) bool {
				earlier.Commits = ""
				return earlier == f
			})
			if i < 0 {
				f.Commits = commit
				all = append(all, f)
			} else if !strings.Contains(all[i].Commits, commit) {
				all[i].Commits += " " + commit
			}
		}
	}
	slices.SortStableFunc(all, func(a, b releasedFinding) int { return strings.Compare(a.Case, b.Case) })
	var text bytes.Buffer
	for _, f := range all {
		must(t, json.NewEncoder(&text).Encode(f))
	}
	must(t, os.WriteFile(releasedFile, text.Bytes(), 0o644))
}

// otherFindings has the commits and cases in which a finding stands where that commit reported something else.
var otherFindings = map[string]string{
	"14ee4862 repositories/chart-output-kustomize-refuses":     "accepting a warning about a duplicate key must not hide that Kustomize builds nothing",
	"14ee4862 unknown-inputs/one-loss-behind-two-placeholders": "7a5bacce names it alike, and released another fingerprint",
	"1600aa5e gitlab/gitlabcore-over-its-size-limit":           "accepting a crash of the check must not hide that the resource is refused",
}

// An ignore that a released commit accepted still matches: with one for each finding, as that commit named it, the exit code is 0.
func TestReleasedIgnoresStillMatch(t *testing.T) {
	released := map[string]map[string][]releasedFinding{}
	for _, f := range readReleased(t) {
		if released[f.Case] == nil {
			released[f.Case] = map[string][]releasedFinding{}
		}
		for commit := range strings.FieldsSeq(f.Commits) {
			if otherFindings[commit+" "+f.Case] == "" {
				released[f.Case][commit] = append(released[f.Case][commit], f)
			}
		}
	}
	for _, name := range sampled(t, testCase.isValidation, "gitignore-with", "was-renamed", "ksops-ignore", "base-is-commented") {
		if released[name] == nil {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, name, work)
			current, _ := c.findings(t, inProcess, work)
			for commit, old := range released[name] {
				named := asReleased(t, current, old)
				if slices.Equal(named, current) {
					continue // An ignore is written today as it was then.
				}
				c.checkIgnores(t, name, commit, named, func(f releasedFinding) string { return f.Resource })
				c.checkIgnores(t, name, commit, named, func(f releasedFinding) string { return cmp.Or(f.Object, f.Application, f.Resource) })
			}
		})
	}
}

// asReleased returns today's findings, each in the form that a release gave it, if that had it. One that is named alike must have kept
// its fingerprint.
func asReleased(t *testing.T, current, old []releasedFinding) []releasedFinding {
	t.Helper()
	out, taken := slices.Clone(current), map[int]bool{}
	old = slices.Clone(old)
	for _, same := range []func(a, b releasedFinding) bool{
		func(a, b releasedFinding) bool { return a == b },
		func(a, b releasedFinding) bool { return a.Code == b.Code && a.File == b.File && a.Line == b.Line },
		func(a, b releasedFinding) bool { return a.Fingerprint == b.Fingerprint },
		func(a, b releasedFinding) bool { return a.File == b.File && a.Line == b.Line },
	} {
		old = slices.DeleteFunc(old, func(f releasedFinding) bool {
			f.Case, f.Commits = "", ""
			for i, now := range current {
				if !taken[i] && same(f, now) {
					out[i], taken[i] = f, true
					return true
				}
			}
			return false
		})
	}
	for i, f := range out {
		f.Fingerprint = current[i].Fingerprint
		if f == current[i] && out[i] != f {
			t.Errorf("the fingerprint of %+v was %s", f, out[i].Fingerprint)
		}
	}
	return out
}

func (c testCase) checkIgnores(t *testing.T, name, commit string, ignored []releasedFinding, resource func(releasedFinding) string) {
	t.Helper()
	work, root := filepath.Join(t.TempDir(), "case"), ""
	checkout(t, name, work)
	if slices.Contains(c.Args, "--base") {
		root = "new/"
	}
	file, settings := filepath.Join(work, root, ".portcullis.yaml"), map[string]any{"version": 1}
	text, _ := os.ReadFile(file) // Most cases have none.
	must(t, yaml.Unmarshal(text, &settings))
	ignores, _ := settings["ignores"].([]any)
	for _, f := range ignored {
		ignore := map[string]string{
			"code": f.Code, "file": strings.TrimPrefix(f.File, root), "key": f.Key, "cluster": f.Cluster, "resource": resource(f), "reason": "accepted",
		}
		maps.DeleteFunc(ignore, func(_, value string) bool { return value == "" })
		ignores = append(ignores, ignore)
	}
	settings["ignores"] = ignores
	text, err := yaml.Marshal(settings)
	must(t, err)
	must(t, os.WriteFile(file, text, 0o644))
	left, code := c.findings(t, inProcess, work)
	left = slices.DeleteFunc(left, func(f releasedFinding) bool { return f.Code == "IgnoreUnused" })
	if code != 0 || len(left) > 0 {
		t.Errorf("exit code %d with the ignores of %s: %v\nleft: %v", code, commit, ignores, left)
	}
}
