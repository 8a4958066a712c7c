import { getDisplayValueAlignmentFactors, getFieldDisplayValues } from '@grafana/data';
import { BarGauge, BigValue, VizRepeater } from '@grafana/ui';
import { TableNG } from '@grafana/ui/unstable';

function valuesOf(panel, frames, theme) {
  return getFieldDisplayValues({
    fieldConfig: panel.fieldConfig,
    reduceOptions: panel.options.reduceOptions,
    replaceVariables: (text) => text,
    theme,
    data: frames,
    timeZone: 'utc',
  });
}

/** Grafana's own layout of several values: rows, columns or a grid. */
function Repeated({ panel, frames, width, height, theme, ...layout }) {
  return (
    <VizRepeater
      getValues={() => valuesOf(panel, frames, theme)}
      getAlignmentFactors={getDisplayValueAlignmentFactors}
      source={frames}
      renderCounter={0}
      orientation={panel.options.orientation}
      width={width}
      height={height}
      {...layout}
    />
  );
}

function Bars(props) {
  const bar = ({ value: { display, field, view, colIndex }, ...place }) => (
    <BarGauge
      {...props.panel.options}
      {...place}
      value={display}
      field={field}
      display={view?.getFieldDisplayProcessor(colIndex)}
      theme={props.theme}
    />
  );
  return <Repeated {...props} itemSpacing={10} renderValue={bar} />;
}

function Stat(props) {
  const { options } = props.panel;
  const tile = ({ value, ...place }) => (
    <BigValue
      {...options}
      {...place}
      value={value.display}
      theme={props.theme}
      disableWideLayout={!options.wideLayout}
    />
  );
  return <Repeated {...props} itemSpacing={3} autoGrid renderValue={tile} />;
}

function Table({ panel, frames, width, height }) {
  return (
    <TableNG
      data={frames[0]}
      width={width}
      height={height}
      sortBy={panel.options.sortBy}
      cellHeight={panel.options.cellHeight}
      fieldConfig={panel.fieldConfig}
      noValue={panel.fieldConfig.defaults.noValue}
    />
  );
}

const bodies = {
  stat: Stat,
  table: Table,
  bargauge: Bars,
};

export function PanelBody(props) {
  const Body = bodies[props.panel.type];
  return <Body {...props} />;
}
