package kind

// Harbor ignores some fields in a create request, so the update that follows has to set them. The methods below
// implement lifecycle.Staged and list those fields. If the response to a create request is lost, the reconciler
// then recognizes its new object although these fields still differ from the spec.

// SetAfterCreation lists the CVE allowlist and the scanner, which Harbor ignores in a new project.
func (projects) SetAfterCreation() []string {
	return []string{allowlistField, "metadata." + reuseAllowlist, "scanner"}
}

// SetAfterCreation lists "disabled", because Harbor creates every immutable tag rule enabled.
func (tagRules) SetAfterCreation() []string { return []string{"disabled"} }

// SetAfterCreation lists "disable", because Harbor creates every robot account enabled.
func (*robots) SetAfterCreation() []string { return []string{"disable"} }

// SetAfterCreation lists "sysadmin", because Harbor creates every user without administrator rights.
func (users) SetAfterCreation() []string { return []string{"sysadmin"} }

// SetAfterCreation lists "default", because a create request cannot make a scanner the default scanner.
func (scanners) SetAfterCreation() []string { return []string{"default"} }
