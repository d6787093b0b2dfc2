image: kclab.local/web:1
greeting: default
