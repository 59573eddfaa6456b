"""python3 mlserver_image.py ARCHIVE MODEL, with the Python that has MLServer: writes the image
localhost/mlserver:1 of that Python and MLServer, a scikit-learn model, and as MODEL.narrow one that takes
fewer features. Tests reach no registry.
"""

import sys

import images
import joblib
from sklearn import datasets, linear_model

features, classes = datasets.load_iris(return_X_y=True)
for path, count in ((sys.argv[2], 4), (sys.argv[2] + ".narrow", 3)):
    joblib.dump(linear_model.LogisticRegression(max_iter=1000).fit(features[:, :count], classes), path)
images.write(sys.argv[1], ["localhost/mlserver:1"], images.python_files("mlserver-sklearn"), {
    "User": "1000", "WorkingDir": "/tmp", "Env": ["PYTHONPATH=/opt/mlserver"],
    "Entrypoint": [images.PYTHON, "-c", "from mlserver.cli import main; main()"], "Cmd": ["start", "/tmp"]})
