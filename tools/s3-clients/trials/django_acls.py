# Saves a public and a private file with the storages of docs/applications/object-acls.md.
import sys

import requests
from django.conf import settings
from django.core.files.base import ContentFile

settings.configure(AWS_S3_ENDPOINT_URL=sys.argv[1], AWS_STORAGE_BUCKET_NAME="photos")
from storages.backends.s3 import S3Storage

storages = {"public": S3Storage(default_acl="public-read", querystring_auth=False), "private": S3Storage()}
for access, storage in storages.items():
    name = storage.save(f"{access}-django", ContentFile(b"text"))
    assert requests.get(storage.url(name)).content == b"text"
