//go:build ignore

// Generate packs the CRD files given as arguments into schemas.zip, which package gitopscrds embeds.
// Run it through scripts/gitops_schemas.sh.
package main

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func main() {
	if err := writeArchive(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "generate the schemas:", err)
		os.Exit(1)
	}
}

// writeArchive builds the archive in memory, so that an invalid CRD file leaves the existing schemas.zip intact.
func writeArchive(crdFiles []string) error {
	var buffer bytes.Buffer
	archive := zip.NewWriter(&buffer)
	for _, file := range crdFiles {
		if err := addCRD(archive, file); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	if err := archive.Close(); err != nil {
		return err
	}

	return os.WriteFile("schemas.zip", buffer.Bytes(), 0o644)
}

// addCRD reads a CRD from a YAML file, and stores it as JSON under the name "Kind.group", which Bundle.Lookup uses.
func addCRD(archive *zip.Writer, file string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}

	var crd apiextensionsv1.CustomResourceDefinition
	if err := yaml.Unmarshal(data, &crd); err != nil {
		return err
	}

	crd.ObjectMeta = metav1.ObjectMeta{}
	for i := range crd.Spec.Versions {
		trimVersion(&crd.Spec.Versions[i])
	}

	name := crd.Spec.Names.Kind + "." + crd.Spec.Group
	if folder := filepath.Base(filepath.Dir(file)); folder == "newest-flux" {
		name = folder + "/" + name // For Bundle.LookupNewestFlux.
	}

	entry, err := archive.Create(name)
	if err != nil {
		return err
	}
	return json.NewEncoder(entry).Encode(crd)
}

// trimVersion reduces a version of a CRD to the parts that are needed to check a manifest.
func trimVersion(version *apiextensionsv1.CustomResourceDefinitionVersion) {
	// Which versions are served or deprecated depends on the release that a cluster runs, so all are accepted.
	version.Served = true
	version.Deprecated = false
	version.DeprecationWarning = nil

	version.AdditionalPrinterColumns = nil
	version.Schema.OpenAPIV3Schema.Properties["status"] = apiextensionsv1.JSONSchemaProps{
		Type:                   "object",
		XPreserveUnknownFields: new(true),
	}
	dropDescriptions(version.Schema.OpenAPIV3Schema)
}

// dropDescriptions removes the documentation from a schema and its nested fields, to keep the archive small.
func dropDescriptions(schema *apiextensionsv1.JSONSchemaProps) {
	if schema == nil {
		return
	}

	schema.Description = ""
	for name, property := range schema.Properties {
		dropDescriptions(&property)
		schema.Properties[name] = property
	}

	if schema.Items != nil {
		dropDescriptions(schema.Items.Schema)
	}
	if schema.AdditionalProperties != nil {
		dropDescriptions(schema.AdditionalProperties.Schema)
	}
}
