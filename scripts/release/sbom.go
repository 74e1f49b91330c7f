package main

import (
	"debug/buildinfo"
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// The parts of an SPDX 2.3 document that say what a program was built from.
type (
	spdxDocument struct {
		SPDXVersion       string             `json:"spdxVersion"`
		DataLicense       string             `json:"dataLicense"`
		SPDXID            string             `json:"SPDXID"`
		Name              string             `json:"name"`
		DocumentNamespace string             `json:"documentNamespace"`
		CreationInfo      spdxCreation       `json:"creationInfo"`
		Packages          []spdxPackage      `json:"packages"`
		Relationships     []spdxRelationship `json:"relationships"`
	}
	spdxCreation struct {
		Created  string   `json:"created"`
		Creators []string `json:"creators"`
	}
	spdxPackage struct {
		SPDXID           string          `json:"SPDXID"`
		Name             string          `json:"name"`
		VersionInfo      string          `json:"versionInfo"`
		DownloadLocation string          `json:"downloadLocation"`
		FilesAnalyzed    bool            `json:"filesAnalyzed"`
		Checksums        []spdxChecksum  `json:"checksums,omitempty"`
		ExternalRefs     []spdxReference `json:"externalRefs,omitempty"`
	}
	spdxChecksum struct {
		Algorithm string `json:"algorithm"`
		Value     string `json:"checksumValue"`
	}
	spdxReference struct {
		Category string `json:"referenceCategory"`
		Type     string `json:"referenceType"`
		Locator  string `json:"referenceLocator"`
	}
	spdxRelationship struct {
		Element string `json:"spdxElementId"`
		Type    string `json:"relationshipType"`
		Related string `json:"relatedSpdxElement"`
	}
)

const (
	spdxRoot    = "SPDXRef-DOCUMENT"
	spdxProduct = "SPDXRef-product"
	unknown     = "NOASSERTION"
)

// describe writes the bill of materials of a program, as the Go tool recorded it there, with the charts beside it.
func (r release) describe(name, file string, charts []entry) error {
	info, err := buildinfo.ReadFile(file)
	if err != nil {
		return fmt.Errorf("read what %s was built from: %w", name, err)
	}
	document := spdxDocument{
		SPDXVersion: "SPDX-2.3", DataLicense: "CC0-1.0", SPDXID: spdxRoot, Name: name,
		DocumentNamespace: r.downloadURL(name + ".spdx.json"),
		CreationInfo:      spdxCreation{Created: r.at.Format(time.RFC3339), Creators: []string{"Tool: portcullis-release-" + r.version}},
		Packages:          []spdxPackage{{SPDXID: spdxProduct, Name: name, VersionInfo: r.version, DownloadLocation: unknown}},
		Relationships:     []spdxRelationship{{spdxRoot, "DESCRIBES", spdxProduct}},
	}
	document.add("Go", strings.TrimPrefix(info.GoVersion, "go"), "pkg:golang/stdlib@", nil)
	for _, module := range info.Deps {
		if module.Replace != nil {
			module = module.Replace
		}
		document.add(module.Path, module.Version, "pkg:golang/"+module.Path+"@", nil)
	}
	for _, chart := range charts {
		if len(chart.content) > 0 {
			document.add(chart.name, "", "", chart.content)
		}
	}
	text, err := json.MarshalIndent(document, "", " ")
	if err != nil {
		return fmt.Errorf("encode the bill of materials of %s: %w", name, err)
	}
	return r.write(name+".spdx.json", append(text, '\n'))
}

// add lists a part of the product: a module by its version, a file by its checksum.
func (d *spdxDocument) add(name, version, locator string, content []byte) {
	p := spdxPackage{SPDXID: fmt.Sprintf("SPDXRef-part-%d", len(d.Packages)), Name: name, VersionInfo: version, DownloadLocation: unknown}
	if locator != "" {
		p.ExternalRefs = []spdxReference{{"PACKAGE-MANAGER", "purl", locator + version}}
	}
	if content != nil {
		p.Checksums = []spdxChecksum{{"SHA256", digest(content)}}
	}
	d.Packages = append(d.Packages, p)
	d.Relationships = append(d.Relationships, spdxRelationship{spdxProduct, "CONTAINS", p.SPDXID})
}
