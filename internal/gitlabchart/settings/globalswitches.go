package settings

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// globalSwitch is a global value that is true by default, and that the chart combines with the values of its
// components by "or". A component can then turn the feature on for itself, but not off.
type globalSwitch struct {
	global setting
	// overruled are the components' values that the user has set to false.
	overruled []setting
	// dependents are the values of the other components, which have the feature only through the global value.
	dependents []setting
	// consequence completes the message, as in "so the chart still creates the ServiceAccount".
	consequence string
	// purpose is the condition of the fix, as in "to use an existing ServiceAccount".
	purpose string
	// keepPurpose, if set, is the condition under which the false is the mistake, as in "to keep TLS". That advice
	// then comes first, because the release probably works as it is.
	keepPurpose string
}

// CheckGlobalSwitches warns once for each global default that overrules a component's false, such as
// gitlab.webservice.serviceAccount.create. isUnknown is as for CheckSwitches.
func (r Release) CheckGlobalSwitches(isUnknown func(dottedPaths []string) bool) []finding.Fault {
	root := r.root()

	var faults []finding.Fault
	for _, global := range []globalSwitch{accountSwitch(root), httpsSwitch(root), kasSwitch(root)} {
		if global.winsOverComponent() && !isUnknown([]string{global.global.dottedPath()}) {
			faults = append(faults, global.report())
		}
	}
	return faults
}

// ServiceAccountFixes tells how to keep the chart from rendering a ServiceAccount that the user has turned off.
// It returns nil for any other ServiceAccount of the release.
func (r Release) ServiceAccountFixes(releaseName, accountName string) []finding.Fix {
	accounts := accountSwitch(r.root())
	hasName := func(create setting) bool {
		component := create.parent().parent()
		return accountName == cmp.Or(chosenAccountName(create), releaseName+"-"+component.key())
	}

	if !accounts.winsOverComponent() || !slices.ContainsFunc(accounts.overruled, hasName) {
		return nil
	}
	return []finding.Fix{accounts.fix()}
}

func (g globalSwitch) winsOverComponent() bool {
	return len(g.overruled) > 0 && g.global.defaultValue() == true && g.global.value == true
}

func (g globalSwitch) report() finding.Fault {
	globalPath := g.global.effectivePath().String()
	state := "true by default"
	if g.global.isExplicit() && g.global.hasUserField() {
		state = "true"
	}

	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.SettingInvalid,
		Message:  "false loses to " + globalPath + ", which is " + state + ", " + g.consequence,
		Value:    finding.Digest("overruled by " + globalPath),
	}

	const removeKey = "remove this key"
	fixes := []finding.Fix{g.fix(), {When: "otherwise", Do: removeKey}}
	if g.keepPurpose != "" {
		fixes = []finding.Fix{{When: g.keepPurpose, Do: removeKey}, g.fix()}
	}
	return fault.WithFix(fixes...).AndOthers(len(g.overruled) - 1).At(g.overruled[0].origin())
}

// fix turns the global value off, and keeps the feature for the components that depend on that value.
func (g globalSwitch) fix() finding.Fix {
	action := "set " + g.global.effectivePath().String() + " to false"
	if len(g.dependents) > 0 {
		paths := make([]string, len(g.dependents))
		for i, dependent := range g.dependents {
			paths[i] = dependent.effectivePath().String()
		}
		action += ", and " + strings.Join(paths, ", ") + " to true, as for any component that you turn on later"
	}
	return finding.Fix{When: g.purpose, Do: action}
}

// accountSwitch describes serviceAccount.create of the components that run as a ServiceAccount of their own.
func accountSwitch(root setting) globalSwitch {
	accounts := globalSwitch{
		global:      root.get("global.serviceAccount.create"),
		consequence: "so the chart still creates the ServiceAccount",
		purpose:     "to use an existing ServiceAccount",
	}

	var existingNames []string
	for _, component := range gitLabComponents(root) {
		create := component.get("serviceAccount.create")
		usesAccount := isEnabled(create.parent()) || isEnabled(accounts.global.parent())
		if !usesAccount || create.defaultValue() != false || isOff(component) {
			continue
		}

		// The chart's defaults are false for both keys, so a copy of them asks for no existing account.
		name := chosenAccountName(create)
		isCopyOfDefaults := name == "" && isWrittenFalse(create.sibling(switchKey))
		switch {
		case isWrittenFalse(create) && !isCopyOfDefaults:
			accounts.overruled = append(accounts.overruled, create)
			existingNames = append(existingNames, name)
		case !create.isTruthy():
			accounts.dependents = append(accounts.dependents, create)
		}
	}

	// A component that shares an existing account must not create it. The chart never creates the global account.
	existingNames = append(existingNames, accounts.global.sibling("name").text())
	accounts.dependents = slices.DeleteFunc(accounts.dependents, func(create setting) bool {
		name := chosenAccountName(create)
		return name != "" && slices.Contains(existingNames, name)
	})

	if slices.ContainsFunc(accounts.overruled, reliesOnCreatedAccount) {
		accounts.keepPurpose = "to keep the ServiceAccount that the chart creates"
	}
	return accounts
}

// reliesOnCreatedAccount reports whether a component names no account, or has annotations such as a cloud role, which
// only an account of the chart gets.
func reliesOnCreatedAccount(create setting) bool {
	own, _ := create.sibling("annotations").value.(map[string]any)
	global, _ := create.fromRoot("global.serviceAccount.annotations").value.(map[string]any)
	return chosenAccountName(create) == "" || len(own)+len(global) > 0
}

// chosenAccountName returns the name that the values give to a component's ServiceAccount, or "".
func chosenAccountName(create setting) string {
	return cmp.Or(create.sibling("name").text(), create.fromRoot("global.serviceAccount.name").text())
}

// httpsSwitch describes the scheme of the addresses that GitLab shows. Pages is left out, as it prefers its own value.
func httpsSwitch(root setting) globalSwitch {
	https := globalSwitch{
		global:      root.get("global.hosts.https"),
		consequence: "so the address still uses TLS",
		purpose:     "to use plain HTTP for every host",
		keepPurpose: "to keep TLS",
	}

	hosts := []struct{ key, switchPath string }{
		{key: "gitlab", switchPath: "gitlab.webservice.enabled"},
		{key: "kas", switchPath: "global.kas.enabled"},
		{key: "minio", switchPath: "global.minio.enabled"},
		{key: "openbao", switchPath: "global.openbao.enabled"},
	}
	for _, host := range hosts {
		own := https.global.sibling(host.key).child("https")
		if root.get(host.switchPath).isTruthy() && isWrittenFalse(own) {
			https.overruled = append(https.overruled, own)
		}
	}
	return https
}

// kasSwitch describes whether GitLab is configured to use the agent server.
func kasSwitch(root setting) globalSwitch {
	kas := globalSwitch{
		global:      root.get("global.kas.enabled"),
		consequence: "so GitLab still uses the agent server (KAS)",
		purpose:     "to do without KAS",
	}
	if own := root.get("global.appConfig.gitlab_kas.enabled"); isWrittenFalse(own) {
		kas.overruled = []setting{own}
	}
	return kas
}

// isWrittenFalse reports whether the user has set a value to false.
func isWrittenFalse(s setting) bool {
	return s.isFalse() && s.isExplicit() && s.hasUserField()
}
