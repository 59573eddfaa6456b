"""Whether a model computes on the GPU that it was given, and whether that GPU still works.

The CUDA driver is asked, so the answer holds for any library that a predict.py uses.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
from pathlib import Path

from .errors import Refusal

# The server has no GPU code for these formats.
CPU_FORMATS = ("sklearn", "xgboost", "lightgbm", "catboost", "onnx")
REMEDY = "To serve it on the CPU, give --gpus 0, or remove the GPU from spec.resources"


def is_gpu_given() -> bool:
    return "KEELSON_GPUS" in os.environ


def check_format(form: str) -> None:
    if is_gpu_given() and form in CPU_FORMATS:
        raise Refusal(
            f"it was given a GPU, but {form} models compute on the CPU; a predict.py can load them"
            f" on the GPU. {REMEDY}"
        )


def torch_device() -> str:
    import torch

    if not is_gpu_given():
        return "cuda" if torch.cuda.is_available() else "cpu"
    try:
        # `is_available` is also true for a card for which this build has no kernels.
        torch.ones(1, device="cuda").add(1).item()
    except Exception as error:
        reason = str(error).strip().partition("\n")[0][:400]
        raise Refusal(
            f"it was given a GPU, but PyTorch {torch.__version__} cannot use it: {reason}\nCheck"
            " the node's NVIDIA driver and container runtime, and that requirements.txt allows a"
            f" build of PyTorch for that driver. {REMEDY}"
        ) from None
    return "cuda"


def loaded_driver() -> ctypes.CDLL | None:
    """None unless a library of this process has loaded the driver."""
    try:
        return ctypes.CDLL("libcuda.so.1", mode=os.RTLD_NOLOAD)
    except OSError:
        return None


def contexts(driver: ctypes.CDLL) -> set[int]:
    """The CUDA contexts of this process. A library makes one when it first uses a card."""
    current, count = ctypes.c_void_p(), ctypes.c_int()
    driver.cuCtxGetCurrent(ctypes.byref(current))
    found = {current.value}
    driver.cuDeviceGetCount(ctypes.byref(count))
    for device in range(count.value):
        flags, is_active, primary = ctypes.c_uint(), ctypes.c_int(), ctypes.c_void_p()
        driver.cuDevicePrimaryCtxGetState(device, ctypes.byref(flags), ctypes.byref(is_active))
        if is_active.value and not driver.cuDevicePrimaryCtxRetain(ctypes.byref(primary), device):
            found.add(primary.value)
            driver.cuDevicePrimaryCtxRelease_v2(device)
    return {context for context in found if context}


def has_child_on_gpu() -> bool:
    """Some engines compute in processes of their own, whose contexts the driver does not show."""
    children: dict[str, list[Path]] = {}
    for process in Path("/proc").glob("[0-9]*"):
        # A process may end meanwhile.
        with contextlib.suppress(OSError):
            parent = (process / "stat").read_bytes().rpartition(b")")[2].split()[1].decode()
            children.setdefault(parent, []).append(process)
    waiting = children.pop(str(os.getpid()), [])
    while waiting:
        process = waiting.pop()
        waiting += children.pop(process.name, [])
        with contextlib.suppress(OSError):
            if b"/dev/nvidia-uvm" in (process / "maps").read_bytes():
                return True
    return False


def check_use(has_predicted: bool) -> None:
    """Refuses a loaded model that has left its GPU alone."""
    driver = loaded_driver()
    if not is_gpu_given() or driver and contexts(driver) or has_child_on_gpu():
        return
    advice = "" if has_predicted else ", or give an --example if it does so at its first request"
    raise Refusal(
        "it was given a GPU, but does not use it. Check that the node's NVIDIA driver and container"
        " runtime work, that the model's libraries are built for CUDA, and that its code moves it"
        f" to the GPU{advice}. {REMEDY}"
    )


def fault() -> str:
    """The error that every later CUDA call of this process will get; empty if there is none."""
    driver = loaded_driver()
    if not driver:
        return ""
    for context in contexts(driver):
        code = driver.cuCtxPushCurrent_v2(ctypes.c_void_p(context))
        if not code:
            code = driver.cuCtxSynchronize()
            driver.cuCtxPopCurrent_v2(ctypes.byref(ctypes.c_void_p()))
        if code:
            name = ctypes.c_char_p()
            driver.cuGetErrorName(code, ctypes.byref(name))
            return (name.value or b"error %d" % code).decode()
    return ""
