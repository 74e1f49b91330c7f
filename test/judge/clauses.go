package judge

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
)

// clause is a phrase of the command's advice with what a person does about it. Add reports whether that was possible.
type clause struct {
	form *regexp.Regexp
	add  func(d *draft, match []string) bool
}

// phrase returns the clause for advice that starts with a pattern. OBJECT in it captures a kind and a name.
func phrase(form string, add func(*draft, []string) bool) clause {
	return clause{regexp.MustCompile("^" + strings.ReplaceAll(form, "OBJECT", `([A-Z]\w+) ([\w./-]+)`)), add}
}

const (
	ownCommit   = `(?: in a commit of its own)?`
	proviso     = ownCommit + `(?: if its provisioner supports that)?`
	deployEarly = `first deploy|before this change, also deploy`
)

var (
	// clauses are tried in this order. New advice of the command needs an entry here.
	clauses = []clause{
		// Commands that a person runs.
		phrase(
			`merge the change, and wait until the update has failed\n\w+ the object.*?: (.*)\nretry the update: (.*)`,
			func(d *draft, m []string) bool { return addCommands(&d.After, m[1], m[2]) },
		),
		phrase(`merge this change, and sync the new owner once OBJECT is gone: (.*)`,
			func(d *draft, m []string) bool { return addCommands(&d.Finally, m[3]) }),
		phrase(`(?:annotate|remove the options from) the live object before the merge: (.*)`,
			func(d *draft, m []string) bool { return addCommands(&d.Before, m[1]) }),
		// An ignore does not reach the cluster, every plan ends with the merge, and no outcome has the size of a claim.
		phrase(`(?:to let this check pass|for these steps only), add this .*`, addNothing),
		phrase(`merge, and only then sync`, addNothing),
		phrase(`expand each of its PersistentVolumeClaims .*`, addNothing),

		// Edits to the manifests.
		phrase(`(?:in a commit of its own, )?(`+deployEarly+`|add) this annotation on OBJECT: (\S+): (\S+)`,
			func(d *draft, m []string) bool {
				early := m[1] != "add"
				return d.set(early, subjectOf(m[2], m[3]), m[5], "metadata", "annotations", m[4])
			}),
		phrase(`annotate the Job with (\S+): (\S+) to run it in every sync`, func(d *draft, m []string) bool {
			return d.set(false, d.finding.subject(), m[2], "metadata", "annotations", m[1])
		}),
		phrase(`(`+deployEarly+`|set) ([\w.]+): (\w+)(?: on OBJECT)?`+proviso, func(d *draft, m []string) bool {
			value := cmp.Or(map[string]any{"true": true, "false": false}[m[3]], any(m[3]))
			early := m[1] != "set"
			target := cmp.Or(subjectOf(m[4], m[5]), d.holderOf(m[2]))
			return d.set(early, target, value, strings.Split(m[2], ".")...)
		}),
		phrase(`remove (spec\.[\w.]+)`, func(d *draft, m []string) bool {
			return d.set(false, d.holderOf(m[1]), nil, strings.Split(m[1], ".")...)
		}),
		phrase(`(first )?remove its annotation ([\w./-]+)`+ownCommit, func(d *draft, m []string) bool {
			d.SyncAtEnd = d.SyncAtEnd || d.finding.AboutEverySync()
			key := regexp.QuoteMeta(m[2])
			inBlockStyle := `(?m)^ *` + key + `: .*\n`
			inFlowStyle := key + `: ('[^']*'|"[^"]*"|[^,}\n]*),?`
			early := m[1] != ""
			return d.replace(early, inBlockStyle+"|"+inFlowStyle, "")
		}),
		phrase(`remove Force=true and Replace=true from its annotation [\w./-]+`, func(d *draft, _ []string) bool {
			d.SyncAtEnd = true
			return d.replace(false, `Force=true(, ?Replace=true)?`, "Validate=true")
		}),
		phrase(`first deploy a commit that only turns off the automated sync of OBJECT while it is Synced`,
			func(d *draft, m []string) bool { return d.turnOffSyncInGit(subjectOf(m[1], m[2])) }),
		phrase(`first turn off the automated sync of (.*?) in the cluster and only then in Git`,
			(*draft).turnOffSyncByHand),
		phrase(`first give it the name that it has in the cluster, in a commit of its own`,
			func(d *draft, _ []string) bool {
				return d.replace(true, `\{\{ *\.Release\.Revision *\}\}`, "1")
			}),
		phrase(`first deploy a commit that turns the force setting off`, func(d *draft, _ []string) bool {
			return d.replace(true, `\bforce: true\b`, "force: false")
		}),
		phrase(`set Replace=true only on the objects that need it`, func(d *draft, _ []string) bool {
			return d.replace(false, `Replace=true`, "Replace=false")
		}),
		phrase(`remove FailOnSharedResource=true from OBJECT`, func(d *draft, _ []string) bool {
			return d.replace(false, `FailOnSharedResource=true`, "FailOnSharedResource=false")
		}),

		// Ways to split the change into two commits.
		phrase(`commit the change to (?:OBJECT|.*) first, and the rest once that is applied`,
			(*draft).commitSpecFirst),
		phrase(`remove OBJECT in a commit of its own, and change its files in a later one`,
			func(d *draft, m []string) bool {
				return removeManifest(d.First, subjectOf(m[1], m[2])) || d.takeEarly(Subject{Kind: applicationSetKind})
			}),
		phrase(`commit the chart first, and the new values once it is deployed`, func(d *draft, _ []string) bool {
			return copyCharts(d.First, d.Final)
		}),
		phrase(`commit the new values first, and the chart once they are applied`, func(d *draft, _ []string) bool {
			d.First = maps.Clone(d.Final)
			return copyCharts(d.First, d.Old)
		}),
		phrase(`commit the content of spec.valuesFrom first, and the spec once that is applied`,
			func(d *draft, _ []string) bool {
				hasConfigMap := d.takeEarly(Subject{Kind: "ConfigMap"})
				hasSecret := d.takeEarly(Subject{Kind: "Secret"})
				return hasConfigMap || hasSecret
			}),
	}
	earlyApplier = regexp.MustCompile(`(Kustomization|ApplicationSet|Application) (\S+) applies this commit`)
)

// subjectOf reads "namespace/name" or "name".
func subjectOf(kind, name string) Subject {
	if namespace, name, ok := strings.Cut(name, "/"); ok {
		return Subject{Kind: kind, Namespace: namespace, Name: name}
	}
	return Subject{Kind: kind, Name: name}
}

// holderOf returns the object of the finding that has a field.
func (d *draft) holderOf(field string) Subject {
	if strings.HasPrefix(field, "spec.upgrade.") {
		return d.finding.Resource
	}
	return d.finding.subject()
}

// addNothing accepts a phrase that needs no step on the suite's cluster.
func addNothing(*draft, []string) bool { return true }

// addCommands adds commands to a step once, and reports whether the suite can run them all.
func addCommands(to *[]string, commands ...string) bool {
	if !slices.Contains(*to, commands[0]) {
		*to = append(*to, commands...)
	}
	return !slices.ContainsFunc(commands, func(command string) bool { return !runnable(command) })
}

// set gives an object a field in the change, or from a commit before it on. An object of a chart gets it from a
// post-renderer. Argo CD has none, so there an annotation goes on the live object.
func (d *draft) set(early bool, s Subject, value any, path ...string) bool {
	done := setField(d.Final, s, value, path)
	if early {
		done = setField(d.First, s, value, path)
	}
	if done || !early || path[0] != "metadata" {
		return done
	}
	command := fmt.Sprintf("kubectl annotate --overwrite %s %s -n %s %s=%s",
		s.Kind, s.Name, s.Namespace, path[2], value)
	return addCommands(&d.Before, command)
}

// replace edits the text of the change, or also that of a commit before it. Each chart that it edits gets a new
// version.
func (d *draft) replace(early bool, pattern, with string) bool {
	form := regexp.MustCompile(pattern)
	if early {
		replaceText(d.First, form, with, "first")
	}
	replaceText(d.Final, form, with, "final")
	return slices.ContainsFunc([]flux.Files{d.Old, d.New}, func(files flux.Files) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(files)), form.MatchString)
	})
}

// commitSpecFirst commits the named source of variables first, or else the applier that the finding names.
func (d *draft) commitSpecFirst(m []string) bool {
	if m[1] != "" {
		return d.takeEarly(subjectOf(m[1], m[2]))
	}
	applier := earlyApplier.FindStringSubmatch(d.finding.Message)
	if applier == nil {
		return false
	}
	s := subjectOf(applier[1], applier[2])
	return d.takeEarly(s) || s.Kind == applicationKind && d.takeEarly(Subject{Kind: applicationSetKind})
}

// takeEarly puts the new state of an object, or without a name of all of a kind, into the first commit.
func (d *draft) takeEarly(s Subject) bool {
	changed := documents(d.Final)
	return editManifests(d.First, s, func(o object) object {
		if at := slices.IndexFunc(changed, func(next document) bool { return next.id() == o.id() }); at >= 0 {
			return changed[at].object
		}
		return o
	})
}

// turnOffSyncInGit edits an Application from the first commit on, or else the template that generates it.
func (d *draft) turnOffSyncInGit(s Subject) bool {
	if s.Kind == applicationKind && d.set(true, s, nil, "spec", "syncPolicy", "automated") {
		return true
	}

	return d.set(true, Subject{Kind: applicationSetKind}, nil, "spec", "template", "spec", "syncPolicy", "automated")
}

// turnOffSyncByHand patches the named Applications and ApplicationSets in their order, and then edits them in Git.
func (d *draft) turnOffSyncByHand(m []string) bool {
	for named := range strings.SplitSeq(m[1], " and then of ") {
		kind, name, _ := strings.Cut(named, " ")
		s := subjectOf(kind, name)

		change := `{"spec":{"syncPolicy":{"automated":null}}}`
		if kind == applicationSetKind {
			change = `{"spec":{"template":` + change + `}}`
		}

		command := fmt.Sprintf("kubectl patch %s %s -n %s --type merge -p '%s'", kind, s.Name, s.Namespace, change)
		if !addCommands(&d.AtStart, command) || !d.turnOffSyncInGit(s) {
			return false
		}
	}

	return true
}
