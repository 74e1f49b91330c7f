package storeddata

import (
	"fmt"
	"slices"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// ExplainHookFailure adds a likely cause and a workaround to the outcome of a failed hook.
//
// During a key rotation, a field of the Rails Secret lists several keys. Before chart 10.4, the shared-secrets hook
// writes invalid YAML for such a field, and fails. In any other situation, the outcome is returned unchanged.
func ExplainHookFailure(result outcome.Outcome, chartVersion string, keys *Keys) outcome.Outcome {
	reason := decision.Ending{Outcome: result}.Reason()
	if reason != v2alpha1.ReasonHooksFailed || keys == nil || !hasKeyListBug(chartVersion) {
		return result
	}

	i := slices.IndexFunc(keys.Secrets, func(secret KeySecret) bool { return secret.ListedTwice != "" })
	if i < 0 {
		return result
	}

	explanation := describeKeyListBug(keys.Core, chartVersion, keys.Secrets[i])
	if failure, isFailure := result.(outcome.Fail); isFailure {
		failure.Err = fmt.Errorf("%s: %w", explanation, failure.Err)
		return failure
	}
	return decision.WithIntro(explanation, result)
}

// hasKeyListBug reports whether the hook of a chart version is known to fail on a field with several keys.
func hasKeyListBug(chartVersion string) bool {
	parsed, err := semver.NewVersion(chartVersion)
	if err != nil {
		return false
	}

	firstFixed := semver.New(10, 4, 0, "0", "") // 10.4.0-0 includes the prereleases of 10.4.0.
	return parsed.LessThan(firstFixed)
}

// describeKeyListBug returns the text that precedes the hook's own error.
// The Ready condition cuts the text at its semicolon, so it never shows the workaround without its warnings.
func describeKeyListBug(core *v2alpha1.GitLabCore, chartVersion string, secret KeySecret) string {
	const message = `a hook failed. If its log says "did not find expected key", ` +
		"chart %s cannot read the second %s in Secret %s; " +
		"in that case, %sset shared-secrets.enabled to false. " +
		"The chart then generates no Secret, so do not upgrade or turn on a component until you have set it back. " +
		"Keep both keys while data is encrypted with them. The hook says"

	return fmt.Sprintf(message, chartVersion, secret.ListedTwice, secret.Name, stopUpgradesAdvice(core, chartVersion))
}

// stopUpgradesAdvice tells the user to stop upgrades before disabling the hook. The instance could otherwise migrate
// without the Secrets that a later chart needs. The advice is empty if no upgrade can begin.
func stopUpgradesAdvice(core *v2alpha1.GitLabCore, chartVersion string) string {
	status := &core.Status
	if status.Version == "" {
		return ""
	}

	hasOtherTarget := status.TargetVersion != "" && status.TargetVersion != status.Version
	upgrading := hasOtherTarget || chartVersion != status.Version
	upgradesAutomatically := core.Spec.Version.Type != v2alpha1.VersionStatic
	pinVersion := "set spec.version to " + status.RanVersion() + " with type Static"

	switch {
	case upgrading && decision.Cancelable(status):
		return "first cancel the upgrade: " + pinVersion + ". Then "
	case upgrading || upgradesAutomatically:
		return "first " + pinVersion + ", so that no further upgrade begins. Then "
	default:
		return ""
	}
}
