package repo

import (
	"regexp"
	"strings"
)

// TerraformObjects are the objects that Terraform or OpenTofu files make under a literal name, for any
// cluster and namespace.
type TerraformObjects map[terraformObject]bool

// terraformObject has its kind in lower case.
type terraformObject struct{ kind, name string }

// Has reports whether a file makes an object of a kind and name.
func (t TerraformObjects) Has(kind, name string) bool {
	return t[terraformObject{strings.ToLower(kind), name}]
}

var (
	// A block ends at the first brace that starts a line, as terraform fmt writes it.
	terraformResource = regexp.MustCompile(`(?ms)^resource\s+"(?:kubernetes|kubectl)_(\w+?)(?:_v\d\w*)?"(.*?)^\}`)
	terraformKind     = regexp.MustCompile(`\bkind"?\s*[=:]\s*"?(\w+)`)
	terraformName     = regexp.MustCompile(`(?ms)\bmetadata\b.*?[\s{,]"?name"?\s*(?:=\s*"|:\s*"?)([\w.-]*)(.?)`)
)

// TerraformObjects returns what the Terraform files of the whole repository make.
func (r *Snapshot) TerraformObjects() TerraformObjects { return r.terraformed() }

func (r *Snapshot) readTerraform() TerraformObjects {
	out := TerraformObjects{}
	r.eachFile(func(_ string, text []byte) { out.add(string(text)) }, ".tf", ".tofu")
	return out
}

func (t TerraformObjects) add(text string) {
	for _, resource := range terraformResource.FindAllStringSubmatch(text, -1) {
		kind := strings.ReplaceAll(resource[1], "_", "")
		body := resource[2]
		if written := terraformKind.FindStringSubmatch(body); kind == "manifest" && written != nil {
			kind = strings.ToLower(written[1])
		}
		if name := terraformName.FindStringSubmatch(body); name != nil && name[2] != "$" {
			t[terraformObject{kind, name[1]}] = true
		}
	}
}
