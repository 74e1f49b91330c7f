package helm_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// advisedCommand captures a command in a remedy, as in "delete the object: kubectl delete job migration; ...".
	advisedCommand = regexp.MustCompile(`: (kubectl [^;]*)`)
	// deletedClaim captures the name of the claim in the message of a data loss.
	deletedClaim = regexp.MustCompile(`PersistentVolumeClaim \S+/(\S+) is deleted`)
)

// prediction is what "portcullis helm validate" says of an upgrade. The exported fields are its diff-json report.
type prediction struct {
	Hazards  []struct{ Severity, Code, Message, Remedy string }
	Releases []struct {
		Objects []struct{ Change, Kind, Name string }
	}

	exitCode int
	losses   int // The number of DataLoss errors.
	failures int // The number of other errors, each of which says that Helm will fail.
}

// predictUpgrade runs "portcullis helm validate", and logs its output.
func predictUpgrade(t *testing.T, sh shell, arguments string) prediction {
	t.Helper()

	output, exitCode := sh.run(t, "portcullis helm validate "+arguments+" --report diff-json=diff.json")
	t.Logf("portcullis helm validate %s:\n%s", arguments, output)

	predicted := prediction{exitCode: exitCode}
	must(t, json.Unmarshal(readFile(t, sh.dir, "diff.json"), &predicted))
	for _, hazard := range predicted.Hazards {
		if hazard.Severity != "error" {
			continue
		}
		if hazard.Code == "DataLoss" {
			predicted.losses++
		} else {
			predicted.failures++
		}
	}
	return predicted
}

// advisedCommands returns the commands in the fixes of the hazards. It fails the test if it cannot read one of them.
func (p prediction) advisedCommands(t *testing.T) []string {
	t.Helper()

	var commands []string
	for _, hazard := range p.Hazards {
		matches := advisedCommand.FindAllStringSubmatch(hazard.Remedy, -1)
		if len(matches) != strings.Count(hazard.Remedy, "kubectl ") {
			t.Fatalf("the pattern %s misses a command in the advice: %s", advisedCommand, hazard.Remedy)
		}
		for _, match := range matches {
			commands = append(commands, match[1])
		}
	}
	return commands
}

// deletions returns the objects that the upgrade will delete, sorted, as "Kind/name".
func (p prediction) deletions() []string {
	var names []string
	for _, release := range p.Releases {
		for _, object := range release.Objects {
			if object.Change == "removed" {
				names = append(names, object.Kind+"/"+object.Name)
			}
		}
	}

	// A claim that is deleted and created again shows only in its finding.
	for _, hazard := range p.Hazards {
		if found := deletedClaim.FindStringSubmatch(hazard.Message); found != nil {
			names = append(names, "PersistentVolumeClaim/"+found[1])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// helmResult is what "helm upgrade" did to the cluster.
type helmResult struct {
	failed  bool
	deleted []string // Sorted, as "Kind/name".
}

// deletedAClaim reports whether the upgrade lost data.
func (r helmResult) deletedAClaim() bool {
	return slices.ContainsFunc(r.deleted, func(name string) bool {
		return strings.HasPrefix(name, "PersistentVolumeClaim/")
	})
}

// upgradeWithHelm runs "helm upgrade", and logs its output.
func upgradeWithHelm(t *testing.T, sh shell, arguments string) helmResult {
	t.Helper()

	// An object's line changes if the object is recreated or terminating, so both count as deleted.
	const (
		kinds       = "deployments,statefulsets,jobs,services,configmaps,persistentvolumeclaims"
		objectLine  = `{.kind}/{.metadata.name} {.metadata.uid}{.metadata.deletionTimestamp}{"\n"}`
		listObjects = `kubectl -n "$HELM_NAMESPACE" get ` + kinds +
			` -o jsonpath='{range .items[*]}` + objectLine + `{end}'`
	)

	before := sh.mustRun(t, listObjects)
	output, exitCode := sh.run(t, "helm upgrade --timeout 1m "+arguments)
	after := sh.mustRun(t, listObjects)

	result := helmResult{failed: exitCode != 0}
	for line := range strings.Lines(before) {
		if !strings.Contains(after, line) {
			result.deleted = append(result.deleted, strings.Fields(line)[0])
		}
	}
	slices.Sort(result.deleted)

	t.Logf("Helm failed: %t, deleted: %q\n%s", result.failed, result.deleted, output)
	return result
}
