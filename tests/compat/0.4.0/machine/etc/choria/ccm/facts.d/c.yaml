c: folder
