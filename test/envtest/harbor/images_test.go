package harbor_test

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"
)

// This file describes the images of the retention specs, and builds the OCI manifests that a real Harbor needs.

// image is an artifact of the project alpha.
type image struct {
	repository string
	// tags are separated by commas, and empty for an untagged image.
	tags string
	// pushedAgo and pulledAgo count back from now. An image that was never pulled has no pulledAgo.
	pushedAgo, pulledAgo time.Duration
	// serial tells apart images that are otherwise equal.
	serial int
	// children makes it an index. It has their manifests, one on each line.
	children string
	// signed is empty, signedByTag or signedAsReferrer.
	signed string
}

// Cosign finds a signature by its tag, or since OCI 1.1 by its subject.
const signedByTag, signedAsReferrer = "tag", "referrer"

const (
	manifestType        = "application/vnd.oci.image.manifest.v1+json"
	indexType           = "application/vnd.oci.image.index.v1+json"
	configType          = "application/vnd.oci.image.config.v1+json"
	signatureConfigType = "application/vnd.dev.cosign.artifact.sig.v1+json"
	signatureLayerType  = "application/vnd.dev.cosign.simplesigning.v1+json"

	// blob is the configuration of every image, and the payload of every signature.
	blob = `{"architecture":"amd64","os":"linux"}`
)

// String names the image as a forecast does.
func (img image) String() string {
	if img.tags == "" {
		return img.repository + "@" + digestOf(img.manifest())
	}
	return img.repository + ":" + img.tags
}

// tagNames returns the tags as a list.
func (img image) tagNames() []string { return strings.Fields(strings.ReplaceAll(img.tags, ",", " ")) }

// manifest returns the OCI manifest or index. Its annotation gives each image a digest of its own.
func (img image) manifest() string {
	annotations := fmt.Sprintf(`"annotations":{"name":"%s %s %d"}`, img.tags, img.pushedAgo, img.serial)
	if img.children == "" {
		return fmt.Sprintf(
			`{"schemaVersion":2,"mediaType":%q,"layers":[],"config":%s,%s}`,
			manifestType,
			descriptor(configType, blob),
			annotations,
		)
	}

	var children []string
	for child := range strings.SplitSeq(img.children, "\n") {
		children = append(children, descriptor(mediaTypeOf(child), child))
	}
	return fmt.Sprintf(
		`{"schemaVersion":2,"mediaType":%q,"manifests":[%s],%s}`,
		indexType,
		strings.Join(children, ","),
		annotations,
	)
}

// signature returns the manifest of the image's signature, and its tag if it has one.
func (img image) signature() (manifest, tag string) {
	layer := descriptor(signatureLayerType, blob)
	layers := fmt.Sprintf(`"schemaVersion":2,"mediaType":%q,"layers":[%s]`, manifestType, layer)

	if img.signed == signedAsReferrer {
		config := descriptor(signatureConfigType, blob)
		subject := descriptor(mediaTypeOf(img.manifest()), img.manifest())
		return fmt.Sprintf(`{%s,"config":%s,"subject":%s}`, layers, config, subject), ""
	}

	tag = strings.Replace(digestOf(img.manifest()), ":", "-", 1) + ".sig"
	return fmt.Sprintf(`{%s,"config":%s,"annotations":{"name":%q}}`, layers, descriptor(configType, blob), tag), tag
}

// digestOf returns the digest by which a registry addresses content.
func digestOf(content string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(content))) }

// descriptor returns the OCI descriptor that refers to content.
func descriptor(mediaType, content string) string {
	return fmt.Sprintf(`{"mediaType":%q,"digest":%q,"size":%d}`, mediaType, digestOf(content), len(content))
}

// mediaTypeOf returns the media type of a manifest or index.
func mediaTypeOf(manifest string) string {
	if strings.Contains(manifest, `"manifests"`) {
		return indexType
	}
	return manifestType
}
