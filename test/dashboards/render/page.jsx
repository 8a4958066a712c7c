import * as grafana from '@grafana/data';
import { Icon, PanelChrome, PortalContainer, ThemeContext } from '@grafana/ui';
import { useEffect, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { framesFor } from '../frames.ts';
import { PanelBody } from './panel-body.jsx';

// Grafana's grid: 24 columns, rows of 30 px and gaps of 8 px.
const gap = 8;
const padding = 16;
const gridWidth = innerWidth - 2 * padding;
const cell = { width: (gridWidth + gap) / 24, height: 30 + gap };
const theme = grafana.createTheme({
  colors: { mode: new URLSearchParams(location.search).get('theme') ?? 'dark' },
});

// Narrow screens get one column, and panels keep their height: see `buildGridLayout` in grafana/scenes, and
// GlobalStyles/dashboardGrid.ts in @grafana/ui.
const isStacked = innerWidth < theme.breakpoints.values.md;

function boxOf({ x, y, w, h }) {
  const height = h * cell.height - gap;
  if (isStacked) return { width: gridWidth, height, marginBottom: theme.spacing(2) };
  return {
    position: 'absolute',
    left: x * cell.width,
    top: y * cell.height,
    width: w * cell.width - gap,
    height,
  };
}

/** Grafana names a panel's own time range in its header. */
function OwnRange({ from }) {
  return (
    <PanelChrome.TitleItem style={{ color: theme.colors.text.link, gap: 4, whiteSpace: 'nowrap' }}>
      <Icon name="clock-nine" size="sm" /> {grafana.rangeUtil.describeTextRange(from).display}
    </PanelChrome.TitleItem>
  );
}

function PanelBox({ panel, answers, range, marks }) {
  const [frames, setFrames] = useState();
  useEffect(() => {
    if (panel.type !== 'row') void framesFor(grafana, panel, { answers, theme }).then(setFrames);
  }, [panel, answers]);
  const box = boxOf(panel.gridPos);
  if (panel.type === 'row') return <h2 style={{ margin: 0, ...box, fontSize: 15 }}>› {panel.title}</h2>;
  return (
    <div style={box} data-panel={panel.title} data-done={frames !== undefined}>
      <PanelChrome
        title={panel.title}
        description={panel.description}
        titleItems={panel.timeFrom && !panel.hideTimeOverride && <OwnRange from={panel.timeFrom} />}
        menu={<div />}
        width={box.width}
        height={box.height}
        padding={['stat', 'table'].includes(panel.type) ? 'none' : 'md'}
      >
        {(width, height) =>
          frames && (
            <PanelBody
              panel={panel}
              frames={frames}
              range={range}
              marks={marks.filter(({ target }) => target.filter?.ids.includes(panel.id) ?? true)}
              width={width}
              height={height}
              theme={theme}
            />
          )
        }
      </PanelChrome>
    </div>
  );
}

/** Grafana moves each panel up as far as it can, so a collapsed row takes one line. */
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

function Page({ board, chosen, placed, rows, marks }) {
  const choices = board.templating.list.filter(({ name, label }) => label && chosen[name]);
  return (
    <div style={{ background: theme.colors.background.canvas, color: theme.colors.text.primary, padding }}>
      <h1 style={{ fontSize: 20, margin: 0 }}>{board.title}</h1>
      <p style={{ margin: '4px 0 12px', color: theme.colors.text.secondary }}>
        {choices.map(({ name, label }) => `${label}: ${chosen[name].replace('.*', 'All')}`).join(' · ')}
      </p>
      <div style={{ position: 'relative', height: isStacked ? 'auto' : rows * cell.height }}>
        {placed.map((one) => (
          <PanelBox key={one.panel.id} {...one} marks={marks} />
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
