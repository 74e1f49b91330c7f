package config

import (
	"bytes"
	"errors"
	"fmt"

	nodes "go.yaml.in/yaml/v3"
)

const fileHeader = "# Configuration of portcullis. For a JSON schema, run: portcullis schema config\n"

// argoCDHint is added if an ApplicationSet selects clusters that the repository does not describe.
const argoCDHint = "\n# Under argocd.clusters, list the clusters that are registered with Argo CD. " +
	`ApplicationSets are then checked for each of them.
# argocd:
#   clusters:
#     - name: north
#       labels: {stage: prod}
`

// hints ends every generated file with examples of further settings.
const hints = `
# Without a Kubernetes version, what depends on it is only a warning. A cluster can set its own.
# kubeVersion: "1.34"

# exclude: [examples, "**/testdata"]

# repositories:
#   - url: https://git.example.com/team/charts
#     path: ../charts

# Any code takes error, warning or "off".
# severity: {UnknownValue: error}

# ignores:
#   - code: UnknownValue
#     key: region
#     reason: read by the deployment script
`

// Text returns the configuration as the content of a new .portcullis.yaml.
// Comments in the file show the settings that the user may want to add.
func (c *Config) Text() ([]byte, error) {
	buffer := bytes.NewBufferString(fileHeader)
	encoder := nodes.NewEncoder(buffer)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(c), encoder.Close()); err != nil {
		return nil, fmt.Errorf("write the configuration: %w", err)
	}

	if c.needsArgoCDClusters {
		buffer.WriteString(argoCDHint)
	}

	return append(buffer.Bytes(), hints...), nil
}
