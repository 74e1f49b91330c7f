package layout

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// SecretFile is a Secret in a volume of a pod, or one key of it.
type SecretFile struct {
	Volume, Secret string
	// Key and Path are empty for a whole Secret. Path is where a container mounts the key by
	// itself, or else its path in the volume.
	Key, Path string
}

// SecretFiles follows the files in the spec of a pod to their Secrets and keys. A key can be in the
// list under several paths.
func SecretFiles(pod map[string]any) []SecretFile {
	inVolumes := secretsInVolumes(pod)
	var mounted []SecretFile
	for _, mount := range mountsOf(pod) {
		if file, found := fileIn(inVolumes, mount.volume, mount.subPath); found {
			file.Path = mount.path
			mounted = append(mounted, file)
		}
	}
	return append(inVolumes, mounted...)
}

// SecretFileAt returns the key that the containers of a pod read at an absolute path. If no mount
// leads there, an init container copies the file, and keeps the path that it has in its volume.
func SecretFileAt(pod map[string]any, at string) (SecretFile, bool) {
	inVolumes := secretsInVolumes(pod)
	var nearest volumeMount
	for _, mount := range mountsOf(pod) {
		if strings.HasPrefix(at+"/", mount.path+"/") && len(mount.path) > len(nearest.path) {
			nearest = mount
		}
	}

	below := strings.Trim(path.Join(nearest.subPath, strings.TrimPrefix(at, nearest.path)), "/")
	if file, found := fileIn(inVolumes, nearest.volume, below); found {
		return file, true
	}

	for _, file := range inVolumes {
		if file.Path != "" && strings.HasSuffix(at, "/"+file.Path) {
			return file, true
		}
	}

	return SecretFile{}, false
}

// fileIn returns the key at a path in a volume. A whole Secret has each key under its name.
func fileIn(files []SecretFile, volume, at string) (SecretFile, bool) {
	if at == "" {
		return SecretFile{}, false
	}

	var whole []string
	for _, file := range files {
		switch {
		case file.Volume != volume:
		case file.Path == at:
			return file, true
		case file.Key == "":
			whole = append(whole, file.Secret)
		}
	}

	if len(whole) != 1 || strings.Contains(at, "/") {
		return SecretFile{}, false
	}

	return SecretFile{Volume: volume, Secret: whole[0], Key: at, Path: at}, true
}

func secretsInVolumes(pod map[string]any) []SecretFile {
	var out []SecretFile
	for _, volume := range values.MapsAt(pod, "volumes") {
		for _, source := range append(values.MapsAt(volume, "projected", "sources"), volume) {
			file := SecretFile{
				Volume: textAt(volume, "name"),
				Secret: cmp.Or(textAt(source, "secret", "name"), textAt(source, "secret", "secretName")),
			}
			items := values.MapsAt(source, "secret", "items")
			if file.Secret != "" && len(items) == 0 {
				out = append(out, file)
			}
			for _, item := range items {
				file.Key, file.Path = textAt(item, "key"), textAt(item, "path")
				out = append(out, file)
			}
		}
	}

	return out
}

type volumeMount struct{ volume, path, subPath string }

func mountsOf(pod map[string]any) []volumeMount {
	var out []volumeMount
	for _, container := range values.MapsAt(pod, "containers") {
		for _, mount := range values.MapsAt(container, "volumeMounts") {
			out = append(out, volumeMount{
				volume:  textAt(mount, "name"),
				path:    path.Clean(textAt(mount, "mountPath")),
				subPath: textAt(mount, "subPath"),
			})
		}
	}
	return out
}

// textAt also takes a name that YAML has read as a number.
func textAt(root any, keys ...string) string {
	switch value := values.At(root, keys...).(type) {
	case nil:
		return ""
	case string:
		return value
	default:
		return fmt.Sprint(value)
	}
}

// endsIn reports whether the path of the file ends in a name, whichever folder the chart has put it in.
func (f SecretFile) endsIn(name string) bool { return strings.HasSuffix("/"+f.Path, "/"+name) }

// IsRailsKeys reports whether a pod of Rails has its encryption keys from this file.
func (f SecretFile) IsRailsKeys() bool { return f.Key == "secrets.yml" }

// MayHoldRailsKeys is IsRailsKeys for a chart that mounts the whole Secret.
func (f SecretFile) MayHoldRailsKeys() bool {
	return f.Key == "" && strings.HasPrefix(f.Volume, "rails")
}

// IsHostKeys reports whether GitLab Shell has its SSH host keys from this Secret.
func (f SecretFile) IsHostKeys() bool {
	return f.Key == "" && (f.Volume == "shell-init-secrets" || f.Volume == "host-keys")
}

// IsUnsealSecret reports whether it is the Secret in which the chart generates OpenBao's unseal key.
func (f SecretFile) IsUnsealSecret() bool {
	return f.Volume == "unseal" || strings.HasSuffix(f.Secret, "-openbao-unseal")
}

// IsS3cmdSettings reports whether it is the toolbox's configuration of s3cmd.
func (f SecretFile) IsS3cmdSettings() bool { return f.endsIn(S3cmdSettings) }

// IsBackupStore reports whether the toolbox learns from this file which store its backups go to.
func (f SecretFile) IsBackupStore() bool { return f.IsS3cmdSettings() || f.endsIn("azure_config") }

// IsRegistryStorage reports whether the registry learns from this file where its images are.
func (f SecretFile) IsRegistryStorage() bool { return f.endsIn("storage/config") }

// IsDatabasePassword reports whether it is the password of the registry's or Praefect's database.
func (f SecretFile) IsDatabasePassword() bool {
	return f.endsIn("database_password") || f.endsIn("db_password")
}
