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

// enter does what a container runtime would, in a mount namespace of its own. Its arguments are the image's folder, its user, a
// kubeconfig, the source and the path of each volume, "--" and the command. Every step replaces the shell, so signals reach the program.
const enter = `set -eu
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

// unpackImage unpacks the OCI layout that IMAGE names. It returns nil where no process can be given a root of its own.
func unpackImage() *image {
	GinkgoHelper()
	if os.Getenv("IMAGE") == "" || os.Geteuid() != 0 || exec.Command("unshare", "--mount", "true").Run() != nil {
		GinkgoWriter.Println("the pods do not run from the release image: that needs IMAGE, root and a mount namespace")
		return nil
	}
	index, err := layout.ImageIndexFromPath(os.Getenv("IMAGE"))
	Expect(err).NotTo(HaveOccurred())
	index, err = index.ImageIndex(onlyDigest(index))
	Expect(err).NotTo(HaveOccurred())
	img, err := index.Image(onlyDigest(index))
	Expect(err).NotTo(HaveOccurred())
	file, err := img.ConfigFile()
	Expect(err).NotTo(HaveOccurred())

	i := &image{root: GinkgoT().TempDir(), config: file.Config}
	Expect(os.Chmod(i.root, 0o755)).To(Succeed())
	files := mutate.Extract(img)
	defer func() { _ = files.Close() }()
	tar := exec.Command("tar", "-x", "-C", i.root)
	tar.Stdin = files
	out, err := tar.CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), string(out))
	for _, folder := range []string{"proc", "dev", "run"} {
		Expect(os.Mkdir(filepath.Join(i.root, folder), 0o755)).To(Succeed())
	}
	// A runtime writes this file, too.
	Expect(os.WriteFile(filepath.Join(i.root, "etc", "hosts"), []byte("127.0.0.1 localhost\n"), 0o644)).To(Succeed())
	return i
}

func onlyDigest(index v1.ImageIndex) v1.Hash {
	GinkgoHelper()
	manifest, err := index.IndexManifest()
	Expect(err).NotTo(HaveOccurred())
	Expect(manifest.Manifests).To(HaveLen(1))
	return manifest.Manifests[0].Digest
}

// command runs the container of a pod from the image: as its user, and able to write only to the pod's emptyDir volumes.
// folders has the content of other volumes, by the path that they are mounted at.
func (i *image) command(pod corev1.Pod, kubeconfig string, folders map[string]string, args []string) *exec.Cmd {
	GinkgoHelper()
	words := []string{"--mount", "sh", "-c", enter, "sh", i.root, i.config.User, kubeconfig}
	for _, mount := range pod.Spec.Containers[0].VolumeMounts {
		Expect(os.MkdirAll(filepath.Join(i.root, mount.MountPath), 0o755)).To(Succeed())
		if slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name && v.EmptyDir != nil }) {
			words = append(words, "tmpfs", mount.MountPath)
		} else if folder := folders[mount.MountPath]; folder != "" {
			words = append(words, folder, mount.MountPath)
		}
	}
	cmd := exec.Command("unshare", slices.Concat(words, []string{"--"}, i.config.Entrypoint, args)...)
	cmd.Env = append([]string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "KUBECONFIG=/run/kubeconfig"}, i.config.Env...)
	return cmd
}
