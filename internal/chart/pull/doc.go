// Package pull brings charts from repositories: it reads their index, downloads archives, and uses none without a trusted signature.
//
// A Shelf is what the operator asks: it joins the charts of a folder, those of a cache on disk and those a
// repository lists, and only Fetch makes its caller wait for the network. Repository and Registry download what they are asked
// for and know nothing of the Shelf.
package pull
