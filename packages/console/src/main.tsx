import { render } from 'preact';
import 'uplot/dist/uPlot.min.css';
import { App } from './shell/app.js';
import { keepFocus } from './ui/keep-focus.js';
import './styles/theme.css';
import './styles/layout.css';
import './styles/controls.css';
import './styles/cluster.css';
import './styles/keys.css';
import './styles/code.css';
import './styles/coordination.css';

render(<App />, document.body);
keepFocus();
