package main

import (
	"context"
	"fmt"

	"sigs.k8s.io/yaml"
)

// makeCommands writes the offline command for each platform, and the manifest by which krew installs it as a plugin of kubectl.
// It always has the GitLab kinds: without them it could validate nothing.
func (r release) makeCommands(ctx context.Context) error {
	var plugins []map[string]any
	for n, p := range r.platforms {
		file, content, err := r.built(ctx, program{name: "portcullis", tag: "bridge", platform: p})
		if err != nil {
			return err
		}
		if n == 0 {
			if err := r.describe("command-portcullis", file, nil); err != nil {
				return err
			}
		}
		legal, err := r.legal(ctx, file, "")
		if err != nil {
			return err
		}
		name, binary := fmt.Sprintf("portcullis_%s_%s_%s", r.version, p.OS, p.Arch), "portcullis"
		var archive []byte
		if p.OS == "windows" {
			name, binary = name+".zip", binary+".exe"
			archive, err = zipped(r.at, append(legal, entry{binary, 0o755, content})...)
		} else {
			name += ".tar.gz"
			archive, err = compressed(r.at, append(legal, entry{binary, 0o755, content})...)
		}
		if err != nil {
			return err
		}
		if err := r.write(name, archive); err != nil {
			return err
		}
		plugins = append(plugins, map[string]any{
			"selector": map[string]any{"matchLabels": map[string]any{"os": p.OS, "arch": p.Arch}},
			"uri":      r.downloadURL(name), "sha256": digest(archive), "bin": binary,
		})
	}
	return r.writePlugin(plugins)
}

func (r release) writePlugin(platforms []map[string]any) error {
	manifest, err := yaml.Marshal(map[string]any{
		"apiVersion": "krew.googlecontainertools.github.com/v1alpha2", "kind": "Plugin",
		"metadata": map[string]any{"name": "portcullis"},
		"spec": map[string]any{
			"version": "v" + r.version, "homepage": r.repository, "platforms": platforms,
			"shortDescription": "Validate GitLab resources offline",
			"description":      "Validates GitLabCore, Siphon and Orbit resources in files as the webhooks of the operator do, without a cluster.",
		},
	})
	if err != nil {
		return fmt.Errorf("encode the manifest for krew: %w", err)
	}
	return r.write("portcullis.krew.yaml", manifest)
}
