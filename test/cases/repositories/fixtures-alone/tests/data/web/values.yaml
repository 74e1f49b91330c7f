image: old
