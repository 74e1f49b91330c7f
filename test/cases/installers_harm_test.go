//go:build bridge

package cases_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const (
	byWebhook = "webhook"
	// byReconciler takes all values from a ConfigMap in valuesFrom, whose edits no webhook sees.
	byReconciler = "reconciler"
)

var (
	operatorWays = []string{byWebhook, byReconciler, byOperator}
	otherWays    = []string{byHelm, byFlux, byArgoCD}
)

// harm is an edit that is refused because it would probably lose data, leak a credential, skip a safeguard or cut all
// clients off. Its edits are merge patches for the working values.
type harm struct {
	name string
	// ways are the ways in that can make the edit. The default is all of them.
	ways []string
	// publishedOnly is true if the stand-in charts lack the feature.
	publishedOnly bool
	// standInOnly is true if the edit needs a chart that PUBLISHED_CHARTS need not have.
	standInOnly bool
	// copiesDefaults is true if the values are written over a copy of the chart's values.yaml.
	copiesDefaults bool

	// from is the running chart version.
	from string
	// to is the new chart version.
	to string
	// toNamespace, if set, is the namespace to which the edit moves the release.
	toNamespace string
	// storageSecret, if set, is the key "config" of the Secret "registry-storage".
	storageSecret string
	// upgrade is spec.upgrade before and after the edit.
	upgrade string
	// before gives the running values, to which the other edits are applied.
	before string
	edit   string

	wantCode finding.Code
	// waysPast each get the edit admitted.
	waysPast []wayPast
	// lookAlikes are edits in place of edit that are admitted.
	lookAlikes map[string]string
}

// wayPast is a piece of advice in an error, and what a user does who follows it.
type wayPast struct {
	// advice is a text that the error must contain.
	advice string
	// ways are the ways in for which the advice is meant. The default is all of them.
	ways []string
	// copies is true if the user copies the annotation, flag or ignore entry that the error prints.
	copies bool
	// edit is applied after the harmful edit.
	edit string
	// to replaces the new chart version.
	to string
	// upgrade replaces spec.upgrade.
	upgrade string
}

// PUBLISHED_CHARTS takes the place of the stand-in charts.
func TestInstallersRefuseHarmUntilItIsAccepted(t *testing.T) {
	folder := harmChartFolder(t)
	harms := slices.Concat(harmfulChanges, harmfulChangesOfCopies, harmfulStates)

	forEachWay(t, harms, func(t *testing.T, h harm, way string) {
		t.Helper()
		h.check(t, folder, way)
	})
}

// A state is refused at an install too. An instance that runs with it gets its next chart together with another edit.
func TestInstallersRefuseOnlyNewHarmfulStates(t *testing.T) {
	folder := harmChartFolder(t)
	nextCharts := map[string]string{"9.11.4": "9.11.4", "10.2.1": "10.2.4", "10.4.0": "10.4.1"}

	forEachWay(t, harmfulStates, func(t *testing.T, h harm, way string) {
		t.Helper()

		install := gitLabChange{charts: folder, after: h.revision(t, h.to, h.edit)}
		h.requireRefusal(t, install.refusal(t, way))

		next := nextCharts[h.to]
		upgrade := gitLabChange{charts: folder, before: h.revision(t, h.to), after: h.revision(t, next, h.edit)}
		h.requireRefusal(t, upgrade.refusal(t, way))

		upgrade.before = h.revision(t, h.to, h.edit)
		upgrade.after = h.revision(t, next, h.edit, unrelatedEdit)
		if got := upgrade.refusal(t, way); got != "" {
			t.Errorf("errors for the next chart of an instance that runs like this = %q, want none", got)
		}
	})
}

// Chart 9.10 can back up the registry's database, and so reveals that the backups of earlier charts lack it.
func TestInstallersAdmitAStateThatOnlyTheNewChartCauses(t *testing.T) {
	folder := harmChartFolder(t)
	revealed := harm{
		name:          "the registry's database",
		publishedOnly: true,
		from:          "9.9.3",
		to:            "9.10.0",
		before:        withRegistryDatabase,
		edit:          scheduleBackup,
		wantCode:      finding.BackupIncomplete,
	}

	forEachWay(t, []harm{revealed}, func(t *testing.T, h harm, way string) {
		t.Helper()

		change := gitLabChange{charts: folder, after: h.revision(t, h.to, h.edit, unrelatedEdit)}
		h.requireRefusal(t, change.refusal(t, way))

		change.before = h.revision(t, h.from, h.edit)
		if got := change.refusal(t, way); got != "" {
			t.Errorf("errors for the upgrade = %q, want none", got)
		}
	})
}

func TestInstallersAcceptOnlyTheLossOfTheCertificateThatWasPrinted(t *testing.T) {
	folder := harmChartFolder(t)
	earlier := harm{
		name:     "a named certificate",
		from:     "10.3.0",
		to:       "10.3.0",
		edit:     `global: {ingress: {tls: null}}`,
		wantCode: finding.NotProvided,
	}

	forEachWay(t, []harm{earlier}, func(t *testing.T, h harm, way string) {
		t.Helper()

		change := gitLabChange{charts: folder, before: h.revision(t, h.from), after: h.revision(t, h.to, h.edit)}
		earlierRefusal := change.refusal(t, way)
		h.requireRefusal(t, earlierRefusal)

		change.before = h.revision(t, h.from, `global: {ingress: {tls: {secretName: renewed}}}`)
		change.after.copyFrom(earlierRefusal)
		h.requireRefusal(t, change.refusal(t, way))
	})
}

// harmChartFolder returns PUBLISHED_CHARTS, or else a folder with stand-ins of all charts.
func harmChartFolder(t *testing.T) string {
	t.Helper()

	if folder, published := os.LookupEnv("PUBLISHED_CHARTS"); published {
		return folder
	}

	folder := t.TempDir()
	must(t, charts.GitLab().Lenient().WriteArchives(folder, append(charts.Published(), "10.4.0", "10.4.1")...))
	must(t, charts.Siphon().WriteArchives(folder))
	must(t, charts.Orbit().WriteArchives(folder))
	return folder
}

// forEachWay runs a parallel subtest for each harm that the charts allow, and each way in that can cause it.
func forEachWay(t *testing.T, harms []harm, test func(t *testing.T, h harm, way string)) {
	t.Helper()

	_, published := os.LookupEnv("PUBLISHED_CHARTS")
	for _, h := range harms {
		if (h.publishedOnly && !published) || (h.standInOnly && published) {
			continue
		}

		for _, way := range waysOrAll(h.ways) {
			t.Run(h.name+"/"+way, func(t *testing.T) {
				t.Parallel()
				test(t, h, way)
			})
		}
	}
}

func waysOrAll(ways []string) []string {
	if ways == nil {
		return slices.Concat(operatorWays, otherWays)
	}
	return ways
}

func (h harm) check(t *testing.T, chartFolder, way string) {
	t.Helper()

	change := gitLabChange{charts: chartFolder, before: h.revision(t, h.from), after: h.edited(t, h.to, h.edit)}
	refusal := change.refusal(t, way)
	h.requireRefusal(t, refusal)

	for _, past := range h.waysPast {
		if !strings.Contains(refusal, past.advice) {
			t.Errorf("errors = %q, want the advice %q", refusal, past.advice)
		}
		if !slices.Contains(waysOrAll(past.ways), way) {
			continue
		}

		change.after = h.following(t, past, refusal)
		if got := change.refusal(t, way); got != "" {
			t.Errorf("errors after following %q = %q, want none", past.advice, got)
		}
	}

	for name, edit := range h.lookAlikes {
		change.after = h.edited(t, h.to, edit)
		if got := change.refusal(t, way); got != "" {
			t.Errorf("errors for %s = %q, want none", name, got)
		}
	}

	change.before = h.edited(t, h.to, h.edit)
	change.after = h.edited(t, h.to, h.edit, unrelatedEdit)
	if got := change.refusal(t, way); got != "" {
		t.Errorf("errors for an unrelated edit of an instance that runs like this = %q, want none", got)
	}
}

func (h harm) requireRefusal(t *testing.T, refusal string) {
	t.Helper()

	if !strings.Contains(refusal, "["+string(h.wantCode)+"]") {
		t.Fatalf("errors = %q, want %s", refusal, h.wantCode)
	}
}

// refusal returns the errors of a change by one way in, each followed by its code in brackets. It is empty without any.
func (c gitLabChange) refusal(t *testing.T, way string) string {
	t.Helper()

	if way == byWebhook || way == byReconciler {
		refused, isRefused := c.operatorOutcome(t, way).(outcome.Refuse)
		if !isRefused {
			return ""
		}
		return refused.Message + " [" + refused.Codes + "]"
	}

	var text strings.Builder
	for _, result := range c.results(t, way) {
		if result.Severity == "error" {
			text.WriteString(result.Message + " [" + result.Code + "]\n")
		}
	}
	return text.String()
}
