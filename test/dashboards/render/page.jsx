import * as grafana from '@grafana/data';
import { PanelChrome, PortalContainer, ThemeContext } from '@grafana/ui';
import { useEffect, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { framesFor } from '../frames.ts';
import { PanelBody } from './panel-body.jsx';

// Grafana's grid: 24 columns, rows of 30 px and gaps of 8 px.
const gap = 8;
const padding = 16;
const gridWidth = innerWidth - 2 * padding;
const cell = { width: (gridWidth + gap) / 24, height: 30 + gap };
const theme = grafana.createTheme();

function boxOf({ x, y, w, h }) {
  const height = h * cell.height - gap;
  return {
    position: 'absolute',
    left: x * cell.width,
    top: y * cell.height,
    width: w * cell.width - gap,
    height,
  };
}

function PanelBox({ panel, answers }) {
  const [frames, setFrames] = useState();
  useEffect(() => {
    void framesFor(grafana, panel, { answers, theme }).then(setFrames);
  }, [panel, answers]);
  const box = boxOf(panel.gridPos);
  return (
    <div style={box} data-panel={panel.title} data-done={frames !== undefined}>
      <PanelChrome
        title={panel.title}
        description={panel.description}
        menu={<div />}
        width={box.width}
        height={box.height}
        padding={['stat', 'table'].includes(panel.type) ? 'none' : 'md'}
      >
        {(width, height) =>
          frames && <PanelBody panel={panel} frames={frames} width={width} height={height} theme={theme} />
        }
      </PanelChrome>
    </div>
  );
}

/** Grafana moves each panel up as far as it can. */
function compacted(panels) {
  const bottoms = Array(24).fill(0);
  const placed = panels.map(({ panel, ...rest }) => {
    const { x, w, h } = panel.gridPos;
    const y = Math.max(...bottoms.slice(x, x + w));
    bottoms.fill(y + h, x, x + w);
    return { ...rest, panel: { ...panel, gridPos: { x, y, w, h } } };
  });
  return { placed, rows: Math.max(...bottoms) };
}

function Page({ title, placed, rows }) {
  return (
    <div style={{ background: theme.colors.background.canvas, color: theme.colors.text.primary, padding }}>
      <h1 style={{ fontSize: 20, margin: 0 }}>{title}</h1>
      <div style={{ position: 'relative', height: rows * cell.height }}>
        {placed.map((one) => (
          <PanelBox key={one.panel.id} {...one} />
        ))}
      </div>
    </div>
  );
}

document.documentElement.style.fontSize = `${theme.typography.htmlFontSize}px`;
document.body.style.background = theme.colors.background.canvas;
const { panels, ...content } = await (await fetch('/board.json')).json();
createRoot(document.getElementById('root')).render(
  <ThemeContext.Provider value={theme}>
    <Page {...content} {...compacted(panels)} />
    <PortalContainer />
  </ThemeContext.Provider>,
);
