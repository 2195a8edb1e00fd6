# Django's own admin site, which is built on forms, redirects and sessions in the database.
# cspell:ignore contenttypes noreload runserver urlconf urlpatterns hashers
import os
from urllib.parse import urlparse

import django
from django.conf import settings
from django.core.management import call_command

url = urlparse(os.environ['DATABASE_URL'])
settings.configure(
    SECRET_KEY='only-for-tests',
    ALLOWED_HOSTS=['*'],
    ROOT_URLCONF=__name__,
    STATIC_URL='/static/',
    # An anonymous visitor then gets a row in django_session too.
    CSRF_USE_SESSIONS=True,
    SESSION_SAVE_EVERY_REQUEST=True,
    DATABASES={'default': {
        'ENGINE': 'django.db.backends.postgresql',
        'HOST': url.hostname, 'PORT': url.port, 'USER': url.username, 'NAME': url.path[1:],
    }},
    INSTALLED_APPS=[f'django.contrib.{name}' for name in ['admin', 'auth', 'contenttypes', 'sessions', 'messages']],
    MIDDLEWARE=[
        'django.contrib.sessions.middleware.SessionMiddleware',
        'django.middleware.csrf.CsrfViewMiddleware',
        'django.contrib.auth.middleware.AuthenticationMiddleware',
        'django.contrib.messages.middleware.MessageMiddleware',
    ],
    TEMPLATES=[{
        'BACKEND': 'django.template.backends.django.DjangoTemplates',
        'APP_DIRS': True,
        'OPTIONS': {'context_processors': [
            'django.template.context_processors.request',
            'django.contrib.auth.context_processors.auth',
            'django.contrib.messages.context_processors.messages',
        ]},
    }],
)
django.setup()

from django.contrib import admin
from django.contrib.auth.models import Group, User
from django.urls import path

urlpatterns = [path('admin/', admin.site.urls)]

call_command('migrate', verbosity=0)
if not User.objects.exists():
    User.objects.create_superuser('ann', password='only-for-tests')
    Group.objects.create(name='editors')
call_command('runserver', '--noreload', f"127.0.0.1:{os.environ['PORT']}")
