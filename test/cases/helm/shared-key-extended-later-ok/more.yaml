cache: {size: huge}
