# The rest of a Django project around the files of docs/applications/django.md. It saves a thumbnail as thumbnail.jpg.
import os
import sys

import django
import requests
from django.conf import settings
from django.core.files import File

sys.path.insert(0, os.getcwd())
from mysite import settings as guide

given = {name: value for name, value in vars(guide).items() if name.isupper()}
if django.VERSION < (4, 2):
    given["DEFAULT_FILE_STORAGE"] = given.pop("STORAGES")["default"]["BACKEND"]
settings.configure(INSTALLED_APPS=["mysite"], **given)
django.setup()
from mysite.models import Profile

with open("cat.jpg", "rb") as file:
    cat = file.read()
    first, second = Profile(), Profile()
    for profile in first, second:
        profile.avatar.save("Kätzchen.jpg", File(file), save=False)
storage, name = first.avatar.storage, first.avatar.name
assert name != second.avatar.name
assert "AWSAccessKeyId=" in first.avatar.url
assert requests.get(first.avatar.url).content == cat
assert first.avatar.open().read() == cat
assert storage.size(name) == len(cat)
with open("thumbnail.jpg", "wb") as file:
    file.write(requests.get(first.thumbnail_url()).content)
first.avatar.delete(save=False)
assert not storage.exists(name)
print("passed: django")
