//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
)

// This file runs the operator's pods from the file system of the release image, without a container runtime.

// enterImageScript does what a container runtime would, in a mount namespace of its own. Its arguments are:
//
//	ROOT USER KUBECONFIG [VOLUME_SOURCE MOUNT_PATH]... -- COMMAND...
//
// Every step replaces the shell, so signals reach the program.
const enterImageScript = `set -eu
root=$1 user=$2 kubeconfig=$3
shift 3
mount --bind "$root" "$root"
mount -o remount,bind,ro "$root"
mount --rbind /proc "$root/proc"
mount --rbind /dev "$root/dev"
mount -t tmpfs tmpfs "$root/run"
install -m 0444 "$kubeconfig" "$root/run/kubeconfig"
mount -o remount,ro "$root/run"
while [ "$1" != -- ]; do
  if [ "$1" = tmpfs ]; then mount -t tmpfs tmpfs "$root$2"; else mount -o bind,ro "$1" "$root$2"; fi
  shift 2
done
shift
exec chroot --userspec="$user" "$root" "$@"
`

// image is the release image, unpacked.
type image struct {
	root   string
	config v1.Config
}

// unpackImage unpacks the OCI layout that IMAGE names. It returns nil if this machine cannot run a process in it.
func unpackImage() *image {
	GinkgoHelper()
	if os.Getenv("IMAGE") == "" || os.Geteuid() != 0 || exec.Command("unshare", "--mount", "true").Run() != nil {
		GinkgoWriter.Println("the pods do not run from the release image: that needs IMAGE, root and a mount namespace")
		return nil
	}

	packed := readImageLayout(os.Getenv("IMAGE"))
	configFile, err := packed.ConfigFile()
	Expect(err).NotTo(HaveOccurred())

	root := GinkgoT().TempDir()
	Expect(os.Chmod(root, 0o755)).To(Succeed())
	extractLayers(packed, root)

	// A container runtime would add these mount points and the hosts file.
	for _, folder := range []string{"proc", "dev", "run"} {
		Expect(os.Mkdir(filepath.Join(root, folder), 0o755)).To(Succeed())
	}
	Expect(os.WriteFile(filepath.Join(root, "etc", "hosts"), []byte("127.0.0.1 localhost\n"), 0o644)).To(Succeed())
	return &image{root: root, config: configFile.Config}
}

// readImageLayout reads an OCI layout that has one image for one platform.
func readImageLayout(folder string) v1.Image {
	GinkgoHelper()
	index, err := layout.ImageIndexFromPath(folder)
	Expect(err).NotTo(HaveOccurred())
	platforms, err := index.ImageIndex(onlyDigest(index))
	Expect(err).NotTo(HaveOccurred())
	packed, err := platforms.Image(onlyDigest(platforms))
	Expect(err).NotTo(HaveOccurred())
	return packed
}

// onlyDigest expects an index to have one entry, and returns its digest.
func onlyDigest(index v1.ImageIndex) v1.Hash {
	GinkgoHelper()
	manifest, err := index.IndexManifest()
	Expect(err).NotTo(HaveOccurred())
	Expect(manifest.Manifests).To(HaveLen(1))
	return manifest.Manifests[0].Digest
}

// extractLayers writes the files of an image into a folder.
func extractLayers(packed v1.Image, folder string) {
	GinkgoHelper()
	files := mutate.Extract(packed)
	defer func() { _ = files.Close() }()

	tar := exec.Command("tar", "-x", "-C", folder)
	tar.Stdin = files
	output, err := tar.CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), "tar: %s", output)
}

// command returns the command for a pod's container. It runs as the image's user, and can write only to emptyDir
// volumes. folders has the content of the other volumes, by mount path.
func (i *image) command(pod corev1.Pod, kubeconfig string, folders map[string]string, args []string) *exec.Cmd {
	GinkgoHelper()
	unshareArgs := []string{"--mount", "sh", "-c", enterImageScript, "sh", i.root, i.config.User, kubeconfig}
	for _, mount := range pod.Spec.Containers[0].VolumeMounts {
		Expect(os.MkdirAll(filepath.Join(i.root, mount.MountPath), 0o755)).To(Succeed())

		isEmptyDir := slices.ContainsFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool {
			return volume.Name == mount.Name && volume.EmptyDir != nil
		})
		if isEmptyDir {
			unshareArgs = append(unshareArgs, "tmpfs", mount.MountPath)
		} else if folder := folders[mount.MountPath]; folder != "" {
			unshareArgs = append(unshareArgs, folder, mount.MountPath)
		}
	}

	cmd := exec.Command("unshare", slices.Concat(unshareArgs, []string{"--"}, i.config.Entrypoint, args)...)
	cmd.Env = append([]string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "KUBECONFIG=/run/kubeconfig"}, i.config.Env...)
	return cmd
}
