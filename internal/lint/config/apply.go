package config

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Scope says what a run has checked completely. Only there is an ignore that matched nothing known to be unused.
type Scope struct {
	// Paths are names in the repository; none for a partial run.
	Paths []string
	// NotRun are the codes of checks that were off.
	NotRun []finding.Code
	// CountMinor says that minor warnings are counted in a note instead of being listed.
	CountMinor bool
}

// rule is an ignore of the file or of a comment.
type rule struct {
	at   repo.Position
	code finding.Code
	// covered says that the run saw everything that it could match.
	covered, used bool
	matches       func(*lint.Entry, lint.Finding) bool
}

// hasCodeOf also accepts the code that a check gave a finding, before it became a RenderSkipped,
// and those of earlier releases.
func (r *rule) hasCodeOf(e *lint.Entry, f lint.Finding) bool {
	return r.code == "" || r.code == f.Code || r.code == f.OriginalFault().Code || slices.Contains(formerCodes(e, f), r.code)
}

// levelOf returns the severity that is set for a finding, by the code that its check gave it or else by the later one.
func (c *Config) levelOf(f lint.Finding) Level {
	return cmp.Or(c.Severity[f.OriginalFault().Code], c.Severity[f.Code])
}

// Apply removes the ignored findings from a result, sets severities, and adds findings for ignores
// that are unused or invalid.
func (c *Config) Apply(result *lint.Result, snapshot *repo.Snapshot, scope Scope) {
	rules := c.rules(snapshot.Location, scope)
	comments := readComments(snapshot, result, scope.Paths, c.Excluded())
	var unrendered []string
	for _, e := range result.Entries {
		refused := e.HasError()
		result.Ignored += c.filter(e, rules, comments.byLine)
		if refused && !e.HasError() && e.RenderStatus() == lint.Unrendered {
			unrendered = append(unrendered, e.Resource.String())
		}
	}

	slices.Sort(unrendered)
	if len(unrendered) > 0 {
		result.Notes = append(
			result.Notes,
			"not rendered because of an accepted error: "+strings.Join(slices.Compact(unrendered), ", "),
		)
	}
	if scope.CountMinor {
		c.countMinor(result)
	}

	problems := comments.invalid
	for _, r := range slices.Concat(rules, comments.rules) {
		if r.covered && !r.used && r.code != finding.IgnoreUnused && r.code != finding.IgnoreInvalid &&
			!slices.Contains(scope.NotRun, r.code) {
			problems = append(problems, repo.Located{
				Position: r.at,
				Fault: finding.Fault{
					Severity: finding.Warning,
					Code:     finding.IgnoreUnused,
					Message:  "unused ignore: no " + cmp.Or(string(r.code), "such") + " finding matches it",
					Remedy:   "remove it, unless it is for something that was not checked",
				},
			})
		}
	}

	for _, problem := range problems {
		e := lint.NewEntry(snapshot, &repo.Document{File: problem.File, Problem: &problem}, nil)
		e.AddAt(problem)
		c.filter(e, rules, nil)
		if len(e.Findings) > 0 {
			result.Entries = append(result.Entries, e)
		}
	}
}

// filter returns how many findings it removed from an entry.
func (c *Config) filter(e *lint.Entry, rules []*rule, byLine map[repo.Position][]*rule) int {
	before := len(e.Findings)
	removed := e.Hide(lint.Ignored, func(_ int, f lint.Finding) bool {
		ignored := c.levelOf(f) == Off || (c.levelOf(f) == "" && slices.ContainsFunc(formerCodes(e, f), c.isOff))
		for _, r := range slices.Concat(rules, byLine[repo.Position{
			File: path.Clean(f.File),
			Line: f.Position.Line,
		}], formerComments(e, f, byLine)) {
			if r.hasCodeOf(e, f) && (r.matches == nil || r.matches(e, f)) {
				ignored = true
				r.used = true
			}
		}

		if ignored && f.Code == finding.CheckFailed {
			e.Failure = nil
		}

		notRendered := f.Unchecked != "" && e.RenderStatus() == lint.Unrendered
		isGap := e.Resource == nil || f.Code == finding.CheckFailed || notRendered
		if ignored && before == 1 && isGap && e.State == lint.Checked {
			e.State = lint.Skipped // An accepted gap is not a pass.
		}

		return ignored
	})
	for i, f := range e.Findings {
		if level := c.levelOf(f); level == Error && !f.StaysWarning {
			e.Findings[i].Severity = finding.Error
		} else if level == Warning && f.Severity == finding.Error {
			e.Findings[i].Fault = f.Lower(finding.Because("the configuration makes this code a warning"))
		}
	}

	return removed
}

func (c *Config) rules(at repo.Location, scope Scope) []*rule {
	out := make([]*rule, len(c.Ignores))
	for i, ignore := range c.Ignores {
		file := filePattern(c.path(ignore.File))
		cluster := textPattern(ignore.Cluster, `$`)
		key := textPattern(ignore.Key, `($|[.\[])`)
		resource := textPattern(strings.Join(strings.Fields(applicationset.Pattern(ignore.Resource)), "/"), `$`)
		out[i] = &rule{
			at:      repo.Position{File: c.file, Line: c.lines[item("ignores", i)], Column: 1},
			code:    ignore.Code,
			covered: lint.IsAtOrBelow(c.path(ignore.File), scope.Paths...),
			matches: func(e *lint.Entry, f lint.Finding) bool {
				if ignore.Route != "" && ignore.Route != gitlabchart.RouteOf(f.OriginalFault()) {
					return false
				}

				name, _ := at.Inside(f.File)
				inCluster := cluster.MatchString(e.Cluster) || e.Document.StartsFrom(ignore.Cluster)
				return (ignore.File == "" || file.MatchString(name)) && inCluster &&
					slices.ContainsFunc(append(f.Keys(), formerKeys(f)...), key.MatchString) &&
					(ignore.Resource == "" || slices.ContainsFunc(resourceNames(e, f), resource.MatchString))
			},
		}
	}

	return out
}

// NamesCluster reports whether a setting or an ignore is for a cluster by its name.
func (c *Config) NamesCluster(name string) bool {
	return slices.ContainsFunc(c.Clusters, func(one Cluster) bool { return one.Name == name }) ||
		slices.ContainsFunc(c.Ignores, func(one Ignore) bool {
			return one.Cluster != "" && textPattern(one.Cluster, `$`).MatchString(name)
		})
}

// textPattern compiles a pattern in which * matches any text, as does a mask or a placeholder in a
// name that is copied from a finding. The empty pattern matches everything.
func textPattern(pattern, end string) *regexp.Regexp {
	pattern = applicationset.Pattern(strings.ReplaceAll(pattern, values.Mask, "*"))
	return regexp.MustCompile(`(?s)^` + strings.ReplaceAll(regexp.QuoteMeta(cmp.Or(pattern, "*")), `\*`, `.*`) + end)
}

// resourceNames returns the ways to write each resource and object that a finding is about.
func resourceNames(e *lint.Entry, f lint.Finding) []string {
	var out []string
	add := func(kind, namespace, name string) {
		if name != "" {
			out = append(out, kind+"/"+namespace+"/"+name, kind+"/"+name, namespace+"/"+name, name)
		}
	}
	// An object of a kustomization file's chart may also be named as the chart renders it.
	addRendered := func(by *lint.Entry, kind, namespace, name string) {
		if by == nil || by.Release == nil {
			return
		}
		for _, r := range by.Release.Renamed {
			if r.To.GVK.Kind == kind && r.To.Name == name && cmp.Or(r.To.Namespace, namespace) == namespace {
				add(r.From.GVK.Kind, r.From.Namespace, r.From.Name)
				add(r.From.GVK.Kind, cmp.Or(r.From.Namespace, namespace), r.From.Name)
				add(r.From.GVK.Kind, cmp.Or(r.From.Namespace, by.Release.Key.Namespace), r.From.Name)
			}
		}
	}
	add(f.Object.Kind, f.Object.Namespace, f.Object.Name)
	for _, former := range formerNames(e, f.Object) {
		add(former.Kind, former.Namespace, former.Name)
	}

	addRendered(e, f.Object.Kind, f.Object.Namespace, f.Object.Name)
	for ; e != nil && e.Resource != nil; e = e.Parent {
		addRendered(e.Parent, e.Resource.Kind, e.Resource.Namespace, e.Resource.Name)
		add(e.Resource.Kind, e.Resource.Namespace, e.Resource.Name)
		add(e.Resource.Kind, e.DisplayResource().Namespace, e.Resource.Name)
		add(argocd.KindApplication.Name(), e.Resource.Namespace, e.Application())
	}

	return out
}
