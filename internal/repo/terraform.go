package repo

import (
	"path"
	"regexp"
	"strings"
)

// These patterns find Kubernetes objects in Terraform files without parsing HCL. For example, this block declares
// the ConfigMap "settings":
//
//	resource "kubernetes_config_map_v1" "main" {
//	  metadata {
//	    name = "settings"
//	  }
//	}
var (
	// terraformResource captures the type without provider and version ("config_map"), and the rest of the block.
	// The block ends at the first brace that starts a line, as "terraform fmt" writes it.
	terraformResource = regexp.MustCompile(`(?ms)^resource\s+"(?:kubernetes|kubectl)_(\w+?)(?:_v\d\w*)?"(.*?)^\}`)
	// terraformKind captures the kind of an embedded manifest, in HCL (kind = "Secret") or YAML (kind: Secret).
	terraformKind = regexp.MustCompile(`\bkind"?\s*[=:]\s*"?(\w+)`)
	// terraformName captures the first name after "metadata", in HCL or YAML, and the character after that name.
	terraformName = regexp.MustCompile(`(?ms)\bmetadata\b.*?[\s{,]"?name"?\s*(?:=\s*"|:\s*"?)([\w.-]*)(.?)`)
)

// TerraformObjects is the set of Kubernetes objects that Terraform or OpenTofu files create with a literal name.
// Such an object exists although no manifest declares it. Its cluster and namespace are not recorded.
type TerraformObjects map[terraformObject]bool

type terraformObject struct {
	// kind is in lower case, such as "configmap".
	kind string
	name string
}

// Has reports whether a Terraform file creates an object with a kind and a name.
func (t TerraformObjects) Has(kind, name string) bool {
	return t[terraformObject{kind: strings.ToLower(kind), name: name}]
}

// TerraformObjects returns the objects that the Terraform files of the whole repository create.
// The files are read on first use.
func (r *Snapshot) TerraformObjects() TerraformObjects {
	return r.terraformObjects()
}

func (r *Snapshot) readTerraform() TerraformObjects {
	objects := TerraformObjects{}
	r.forEachFile(isTerraformFile, func(_ string, text []byte) {
		for _, match := range terraformResource.FindAllStringSubmatch(string(text), -1) {
			resourceType, body := match[1], match[2]
			if name, found := parseTerraformName(body); found {
				objects[terraformObject{kind: parseTerraformKind(resourceType, body), name: name}] = true
			}
		}
	})

	return objects
}

func isTerraformFile(name string) bool {
	return path.Ext(name) == ".tf" || path.Ext(name) == ".tofu"
}

// parseTerraformKind returns the lower-case kind of the object that a resource block creates.
func parseTerraformKind(resourceType, body string) string {
	kind := strings.ReplaceAll(resourceType, "_", "")

	// The types kubernetes_manifest and kubectl_manifest can hold any kind.
	if kind == "manifest" {
		if match := terraformKind.FindStringSubmatch(body); match != nil {
			return strings.ToLower(match[1])
		}
	}

	return kind
}

// parseTerraformName returns the metadata.name of a resource block.
// It returns false if the name is missing or interpolated, as in "db-${var.env}".
func parseTerraformName(body string) (string, bool) {
	match := terraformName.FindStringSubmatch(body)
	if match == nil {
		return "", false
	}

	name, nextCharacter := match[1], match[2]

	return name, nextCharacter != "$"
}
