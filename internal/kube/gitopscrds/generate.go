//go:build ignore

// Generate writes schemas.zip from CRD files, without descriptions and status. scripts/gitops_schemas.sh runs it.
package main

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"os"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "generate the schemas:", err)
		os.Exit(1)
	}
}

func run(files []string) error {
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for _, file := range files {
		if err := add(archive, file); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	if err := archive.Close(); err != nil {
		return err
	}
	return os.WriteFile("schemas.zip", out.Bytes(), 0o644)
}

func add(archive *zip.Writer, file string) error {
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
		version := &crd.Spec.Versions[i]
		// Which versions are served or deprecated depends on the release that a cluster runs.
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

	entry, err := archive.Create(crd.Spec.Names.Kind + "." + crd.Spec.Group)
	if err != nil {
		return err
	}

	return json.NewEncoder(entry).Encode(crd)
}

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
