package layout

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// SecretFile is a Secret, or one key of a Secret, in a volume of a pod. GitLab's configuration refers to credentials
// by their file paths, and a SecretFile links such a path to the Secret that provides it.
type SecretFile struct {
	// Volume is the name of the pod's volume.
	Volume string
	// Secret is the name of the Secret.
	Secret string
	// Key is the key in the Secret. It is empty if the volume has the whole Secret.
	Key string
	// Path is the key's path in the volume, or its mount path if a container mounts the key with subPath.
	// It is empty if Key is empty.
	Path string
}

// SecretFiles lists the Secrets and keys in the volumes of a pod, followed by the keys that containers mount with
// subPath. A key can therefore appear several times, with different paths.
func SecretFiles(podSpec map[string]any) []SecretFile {
	inVolumes := secretsInVolumes(podSpec)

	var mounted []SecretFile
	for _, mount := range mountsOf(podSpec) {
		if file, found := findInVolume(inVolumes, mount.volume, mount.subPath); found {
			file.Path = mount.mountPath
			mounted = append(mounted, file)
		}
	}

	return append(inVolumes, mounted...)
}

// SecretFileAt returns the Secret key that the containers of a pod read at an absolute path.
// For example, /etc/keys/one is the key "one" of a Secret that is mounted at /etc/keys.
func SecretFileAt(podSpec map[string]any, filePath string) (SecretFile, bool) {
	inVolumes := secretsInVolumes(podSpec)

	mount := findInnermostMount(podSpec, filePath)
	pathInMount := strings.TrimPrefix(filePath, mount.mountPath)
	pathInVolume := strings.Trim(path.Join(mount.subPath, pathInMount), "/")
	if file, found := findInVolume(inVolumes, mount.volume, pathInVolume); found {
		return file, true
	}

	// No mount provides the file, but an init container may copy it. The copy keeps its relative path.
	for _, file := range inVolumes {
		if file.Path != "" && strings.HasSuffix(filePath, "/"+file.Path) {
			return file, true
		}
	}

	return SecretFile{}, false
}

// IsRailsKeys reports whether the file holds the encryption keys of Rails.
func (f SecretFile) IsRailsKeys() bool {
	return f.Key == "secrets.yml"
}

// MayHoldRailsKeys is the fallback for IsRailsKeys if the chart mounts the whole Secret. It goes by the volume's name.
func (f SecretFile) MayHoldRailsKeys() bool {
	return f.Key == "" && strings.HasPrefix(f.Volume, "rails")
}

// IsHostKeys reports whether the Secret holds the SSH host keys of GitLab Shell.
func (f SecretFile) IsHostKeys() bool {
	isHostKeysVolume := f.Volume == "shell-init-secrets" || f.Volume == "host-keys"
	return isHostKeysVolume && f.Key == ""
}

// IsUnsealSecret reports whether the chart generates OpenBao's unseal key in this Secret.
func (f SecretFile) IsUnsealSecret() bool {
	return f.Volume == "unseal" || strings.HasSuffix(f.Secret, "-openbao-unseal")
}

// IsS3cmdSettings reports whether the file is the toolbox's configuration of s3cmd.
func (f SecretFile) IsS3cmdSettings() bool {
	return f.hasPathSuffix(S3cmdSettings)
}

// IsBackupStore reports whether the file names the object store for the toolbox's backups.
func (f SecretFile) IsBackupStore() bool {
	return f.IsS3cmdSettings() || f.hasPathSuffix("azure_config")
}

// IsRegistryStorage reports whether the file names the storage for the registry's images.
func (f SecretFile) IsRegistryStorage() bool {
	return f.hasPathSuffix("storage/config")
}

// IsDatabasePassword reports whether the file holds the database password of the registry or of Praefect.
func (f SecretFile) IsDatabasePassword() bool {
	return f.hasPathSuffix("database_password") || f.hasPathSuffix("db_password")
}

// IsStoredByMigrations reports whether the migrations write the value of the file into GitLab's database. That applies
// to the Runner's registration token and to the OAuth application of Pages.
func (f SecretFile) IsStoredByMigrations() bool {
	isPagesLogin := f.hasPathSuffix("gitlab-pages/appid") || f.hasPathSuffix("gitlab-pages/appsecret")
	return isPagesLogin || f.hasPathSuffix("gitlab_shared_runners_registration_token")
}

// IsForPostgreSQLOrRedis reports whether Rails reads a password or a certificate for those servers from the file.
func (f SecretFile) IsForPostgreSQLOrRedis() bool {
	folder := path.Base(path.Dir(f.Path))
	isInServerFolder := folder == "postgres" || folder == "redis" || folder == "redis-sentinel"
	return isInServerFolder || strings.HasSuffix(f.Volume, "postgresql-ssl-secrets")
}

// hasPathSuffix reports whether the path ends in the given elements, whichever folder the chart has put them in.
func (f SecretFile) hasPathSuffix(suffix string) bool {
	return strings.HasSuffix("/"+f.Path, "/"+suffix)
}

// findInVolume returns the Secret key at a relative path in the named volume.
func findInVolume(files []SecretFile, volume, relativePath string) (SecretFile, bool) {
	if relativePath == "" {
		return SecretFile{}, false
	}

	var wholeSecrets []string
	for _, file := range files {
		if file.Volume != volume {
			continue
		}
		if file.Path == relativePath {
			return file, true
		}
		if file.Key == "" {
			wholeSecrets = append(wholeSecrets, file.Secret)
		}
	}

	// A whole Secret has one top-level file for each key. With several such Secrets, the source is ambiguous.
	if len(wholeSecrets) != 1 || strings.Contains(relativePath, "/") {
		return SecretFile{}, false
	}
	return SecretFile{Volume: volume, Secret: wholeSecrets[0], Key: relativePath, Path: relativePath}, true
}

// secretsInVolumes lists the whole Secrets and the single keys in a pod's secret volumes and projected volumes.
func secretsInVolumes(podSpec map[string]any) []SecretFile {
	var files []SecretFile
	for _, volume := range values.MapsAt(podSpec, "volumes") {
		// A secret volume looks like a projected source, except that it has secretName in place of name.
		sources := append(values.MapsAt(volume, "projected", "sources"), volume)
		for _, source := range sources {
			secretName := cmp.Or(textAt(source, "secret", "name"), textAt(source, "secret", "secretName"))
			file := SecretFile{Volume: textAt(volume, "name"), Secret: secretName}

			items := values.MapsAt(source, "secret", "items")
			if secretName != "" && len(items) == 0 {
				files = append(files, file)
			}
			for _, item := range items {
				file.Key = textAt(item, "key")
				file.Path = textAt(item, "path")
				files = append(files, file)
			}
		}
	}

	return files
}

type volumeMount struct {
	volume    string
	mountPath string
	subPath   string
}

// findInnermostMount returns the mount with the longest path that contains a file, or the zero mount.
func findInnermostMount(podSpec map[string]any, filePath string) volumeMount {
	var innermost volumeMount
	for _, mount := range mountsOf(podSpec) {
		containsFile := strings.HasPrefix(filePath+"/", mount.mountPath+"/")
		if containsFile && len(mount.mountPath) > len(innermost.mountPath) {
			innermost = mount
		}
	}
	return innermost
}

// mountsOf returns the volume mounts of a pod's containers, not counting init containers.
func mountsOf(podSpec map[string]any) []volumeMount {
	var mounts []volumeMount
	for _, container := range values.MapsAt(podSpec, "containers") {
		for _, mount := range values.MapsAt(container, "volumeMounts") {
			mounts = append(mounts, volumeMount{
				volume:    textAt(mount, "name"),
				mountPath: path.Clean(textAt(mount, "mountPath")),
				subPath:   textAt(mount, "subPath"),
			})
		}
	}
	return mounts
}

// textAt returns the value at a path as text. Unlike values.StringAt, it accepts a name that YAML decoded as a number.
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
