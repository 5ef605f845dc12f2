// Turns the mouse, touches and keys into calls of a timeline. Positions and distances are
// fractions of the width of `plot`.
//
// `actions` has zoom(factor, position), pan(distance), reset(), step(direction), hover(event or
// null) and tap(element).

const dragPixelsMin = 4;

function listenToPointers(plot, actions, positionOf) {
  const pointers = new Map(); // ID -> clientX
  let pressed = null; // the pointerdown event, until the pointer moves
  plot.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    pointers.set(event.pointerId, event.clientX);
    pressed = pointers.size === 1 ? event : null;
    plot.setPointerCapture(event.pointerId);
  });
  plot.addEventListener("pointermove", (event) => {
    const before = pointers.get(event.pointerId);
    if (before === undefined) return actions.hover(event);
    if (pressed && Math.abs(event.clientX - before) < dragPixelsMin) return;
    pressed = null;
    pointers.set(event.pointerId, event.clientX);
    actions.hover(null);
    const other = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
    if (other === undefined) return actions.pan(positionOf(before) - positionOf(event.clientX));
    const gap = (x) => Math.max(Math.abs(x - other), 10);
    actions.zoom(gap(event.clientX) / gap(before), positionOf(other));
  });
  plot.addEventListener("pointerup", (event) => {
    if (pointers.delete(event.pointerId) && pressed) {
      actions.tap(pressed.target);
      actions.hover(event);
    }
  });
  plot.addEventListener("pointercancel", (event) => pointers.delete(event.pointerId));
  plot.addEventListener("pointerleave", (event) => {
    if (event.pointerType !== "touch") actions.hover(null);
  });
  plot.addEventListener("blur", () => actions.hover(null));
}

function listenToKeys(plot, actions) {
  const keys = {
    "+": () => actions.zoom(2, 0.5),
    "=": () => actions.zoom(2, 0.5),
    "-": () => actions.zoom(0.5, 0.5),
    0: () => actions.reset(),
    ArrowLeft: () => actions.pan(-0.2),
    ArrowRight: () => actions.pan(0.2),
    n: () => actions.step(1),
    p: () => actions.step(-1),
  };
  plot.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || !keys[event.key]) return;
    event.preventDefault();
    keys[event.key]();
  });
}

export function listenToTimeline(plot, actions) {
  const positionOf = (clientX) => (clientX - plot.getBoundingClientRect().left) / plot.clientWidth;
  listenToPointers(plot, actions, positionOf);
  listenToKeys(plot, actions);
  plot.addEventListener("dblclick", (event) => actions.zoom(3, positionOf(event.clientX)));
  // The wheel alone scrolls the page. A pinch on a touchpad arrives as a wheel event with Ctrl.
  plot.addEventListener(
    "wheel",
    (event) => {
      const zooms = event.ctrlKey || event.metaKey;
      if (!zooms && Math.abs(event.deltaX) <= Math.abs(event.deltaY)) return;
      event.preventDefault();
      const amount = Math.sign(event.deltaY) * Math.min(Math.abs(event.deltaY), 40);
      if (zooms) actions.zoom(Math.exp(-amount / 100), positionOf(event.clientX));
      else actions.pan(event.deltaX / plot.clientWidth);
    },
    { passive: false },
  );
}
