package kind

// SetAfterCreation names what Harbor ignores in a new project.
func (projects) SetAfterCreation() []string {
	return []string{"cve_allowlist", "metadata." + reuseAllowlist, "scanner"}
}

// SetAfterCreation names what Harbor ignores in a new rule.
func (tagRules) SetAfterCreation() []string { return []string{"disabled"} }

// SetAfterCreation names what Harbor ignores in a new robot account.
func (*robots) SetAfterCreation() []string { return []string{"disable"} }

// SetAfterCreation names what Harbor ignores in a new user.
func (users) SetAfterCreation() []string { return []string{"sysadmin"} }

// SetAfterCreation names what Harbor ignores in a new scanner.
func (scanners) SetAfterCreation() []string { return []string{"default"} }
