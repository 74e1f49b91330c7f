package lint

import "github.com/portcullis-operator/portcullis/internal/finding"

// KeepInOneOwner is the fix for an object that two owners apply. The owner that gives the object up would prune it.
func KeepInOneOwner() finding.Fix {
	return finding.Fix{Steps: []finding.Step{
		{Do: "if the object is deployed, turn its pruning off in a commit of its own"},
		{Do: "keep it in one of the two owners, and rename or remove it in the other"},
	}}
}
